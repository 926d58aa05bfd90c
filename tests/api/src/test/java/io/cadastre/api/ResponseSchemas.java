package io.cadastre.api;

import io.cadastre.core.json.JsonReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks responses against the schemas of an OpenAPI document. It is stricter than OpenAPI: a field
 * that the schema does not list is a problem, and so is a listed field that no response has.
 */
final class ResponseSchemas {
  private final Map<?, ?> document;
  private final Map<?, ?> components;
  private final Set<String> problems = new TreeSet<>();
  private final Set<String> seenFields = new TreeSet<>();

  ResponseSchemas(String openApi) {
    document = HttpApi.object(JsonReader.read(openApi));
    components = HttpApi.object(document, "components", "schemas");
  }

  Set<String> problems() {
    return problems;
  }

  /** The documented fields, as SCHEMA.FIELD, that no checked value had. */
  Set<String> unseenFields() {
    Set<String> unseen = new TreeSet<>();
    components.forEach((name, schema) ->
        HttpApi.object(schema, "properties")
            .keySet()
            .forEach(field -> unseen.add(name + "." + field)));
    unseen.removeAll(seenFields);
    return unseen;
  }

  void checkResponse(String method, String path, int status, String mediaType, String body) {
    Map<?, ?> responses =
        HttpApi.object(document, "paths", path, method.toLowerCase(Locale.ROOT), "responses");
    Map<?, ?> content = HttpApi.object(responses, status == 200 ? "200" : "default", "content");
    if (!content.containsKey(mediaType)) {
      problems.add(path + ": undocumented media type " + mediaType);
    } else if (mediaType.endsWith("json")) {
      Map<?, ?> schema = HttpApi.object(content, mediaType, "schema");
      for (String json : mediaType.endsWith("ndjson") ? body.lines().toList() : List.of(body)) {
        check(path, schema, JsonReader.read(json));
      }
    }
  }

  /** Checks an object that is only a part of a response, and so may lack required fields. */
  void checkPart(String schemaName, String json) {
    checkFields(schemaName, HttpApi.object(JsonReader.read(json)));
  }

  /** Checks the examples in the document itself, and returns their number. */
  int checkExamples() {
    int checked = 0;
    for (Map.Entry<?, ?> path : HttpApi.object(document, "paths").entrySet()) {
      for (Object operation : HttpApi.object(path.getValue()).values()) {
        for (Object media : HttpApi.object(operation, "responses", "200", "content").values()) {
          if (HttpApi.object(media).get("examples") instanceof Map<?, ?> examples) {
            for (Object example : examples.values()) {
              Map<?, ?> schema = HttpApi.object(media, "schema");
              check("example of " + path.getKey(), schema, HttpApi.object(example, "value"));
              checked++;
            }
          }
        }
      }
    }
    return checked;
  }

  private void check(String where, Map<?, ?> schema, Object value) {
    if (value == null) {
      if (!Boolean.TRUE.equals(schema.get("nullable"))) {
        problems.add(where + ": is null");
      }
    } else if (schema.get("oneOf") instanceof List<?> forms) {
      List<?> matching =
          forms.stream().filter(form -> missing(HttpApi.object(form), value).isEmpty()).toList();
      if (matching.size() == 1) {
        check(where, HttpApi.object(matching.get(0)), value);
      } else {
        problems.add(where + ": " + matching.size() + " forms match " + value);
      }
    } else if (schema.containsKey("$ref") && value instanceof Map<?, ?> fields) {
      missing(schema, value).forEach(field -> problems.add(where + ": lacks " + field));
      checkFields(name(schema), fields);
    } else if (!hasType(value, String.valueOf(schema.get("type")))) {
      problems.add(where + ": " + value + " is not of type " + schema.get("type"));
    } else if (value instanceof List<?> items) {
      items.forEach(item -> check(where + "[]", HttpApi.object(schema, "items"), item));
    } else if (value instanceof Map<?, ?> map) {
      map.values()
          .forEach(item -> check(where, HttpApi.object(schema, "additionalProperties"), item));
    }
  }

  private void checkFields(String schemaName, Map<?, ?> fields) {
    Map<?, ?> properties = HttpApi.object(components, schemaName, "properties");
    fields.forEach((field, value) -> {
      String where = schemaName + "." + field;
      seenFields.add(where);
      if (properties.get(field) instanceof Map<?, ?> property) {
        check(where, property, value);
      } else {
        problems.add(where + ": is not documented");
      }
    });
  }

  private List<?> missing(Map<?, ?> reference, Object value) {
    List<?> required =
        new ArrayList<>((List<?>) HttpApi.object(components, name(reference)).get("required"));
    required.removeIf(HttpApi.object(value)::containsKey);
    return required;
  }

  private static String name(Map<?, ?> reference) {
    return reference.get("$ref").toString().replace("#/components/schemas/", "");
  }

  private static boolean hasType(Object value, String type) {
    return switch (type) {
      case "string" -> value instanceof String;
      case "integer" -> value instanceof Long;
      case "number" -> value instanceof Number;
      case "boolean" -> value instanceof Boolean;
      case "array" -> value instanceof List;
      case "object" -> value instanceof Map;
      default -> false;
    };
  }
}
