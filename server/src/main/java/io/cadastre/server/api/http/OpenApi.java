package io.cadastre.server.api.http;

import io.cadastre.core.json.Json;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.json.Schema;
import io.cadastre.server.api.call.Right;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.OperationIds;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.api.http.routes.CommonSchemas;
import io.cadastre.server.api.http.routes.Routes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes the routes in OpenAPI 3.0, with one line for each path and each schema. */
final class OpenApi {
  private static final String JSON = "application/json";

  private static final Json INFO =
      Json.object()
          .put("title", "Cadastre")
          .put("version", "1")
          .put(
              "description",
              "Later versions may add response fields. Besides the listed security schemes, a"
                  + " caller can authenticate with a client certificate (mTLS), which OpenAPI 3.0"
                  + " cannot describe.");

  private static final Json SECURITY_SCHEMES =
      Json.object()
          .put(
              "bearerToken",
              Json.object()
                  .put("type", "http")
                  .put("scheme", "bearer")
                  .put(
                      "description",
                      "A token from `cadastre security token`, or a JWT from the cluster's OpenID"
                          + " Connect issuer."))
          .put(
              "simpleUser",
              Json.object()
                  .put("type", "apiKey")
                  .put("in", "header")
                  .put("name", ApiExchange.USER)
                  .put("description", "A user name, which simple authentication trusts."));

  /** Alternatives. The empty one is a client certificate, or an anonymous caller. */
  private static final List<Json> SECURITY =
      List.of(
          Json.object().put("bearerToken", List.of()),
          Json.object().put("simpleUser", List.of()),
          Json.object());

  /** The document, which is built when this class is first used. */
  static final String TEXT = new OpenApi().text(Routes.all());

  private final Map<String, Json> schemas = new TreeMap<>();

  private OpenApi() {}

  private String text(List<Route> routes) {
    Map<String, Json> paths = new LinkedHashMap<>();
    for (Route route : routes) {
      paths
          .computeIfAbsent(route.path(), path -> Json.object())
          .put(route.changes() ? "post" : "get", operation(route));
    }
    return """
    {"openapi":"3.0.3","info":%s,
    "security":%s,
    "paths":{
    %s
    },"components":{"securitySchemes":%s,
    "schemas":{
    %s
    }}}
    """
        .formatted(INFO, SECURITY, lines(paths), SECURITY_SCHEMES, lines(schemas));
  }

  private static String lines(Map<String, Json> members) {
    return members.entrySet().stream()
        .map(member -> "\"" + member.getKey() + "\":" + member.getValue())
        .collect(Collectors.joining(",\n"));
  }

  private Json operation(Route route) {
    Json operation =
        Json.object()
            .put("operationId", name(route))
            .put("summary", route.doc().summary())
            .put("parameters", parameters(route));
    if (route.changes()) {
      operation.put(
          "requestBody",
          Json.object().put("required", true).put("content", Map.of(JSON, body(route))));
    }
    Json responses = Json.object().put("200", success(route));
    if (route.right() == Right.ANYBODY) {
      operation.put("security", List.of());
      responses.put("default", response("A failure.", "text/plain", typed("string")));
    } else {
      Json error = Json.object().put("schema", reference(CommonSchemas.ERROR_RESPONSE));
      responses.put("default", response("A failure.", JSON, error));
    }
    return operation.put("responses", responses);
  }

  /** Such as `getStatus`, `postLoadsCancel`. */
  private static String name(Route route) {
    StringBuilder name = new StringBuilder(route.changes() ? "post" : "get");
    for (String word : route.path().replace(Api.PREFIX, "/").substring(1).split("/", -1)) {
      name.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
    }
    return name.toString();
  }

  private static List<Json> parameters(Route route) {
    if (route.changes()) {
      return List.of(
          parameter("header", OperationIds.HEADER, false, typed("string"))
              .put(
                  "description",
                  "MILLIS-CLIENT-SEQUENCE. Makes the request idempotent: it takes effect at most"
                      + " once under this id."));
    }
    List<Json> parameters = new ArrayList<>();
    for (Field field : route.fields()) {
      String type = field.type().schema();
      parameters.add(
          parameter("query", field.name(), field.required(), typed(type))
              .put("description", field.description()));
      for (String alias : field.aliases()) {
        parameters.add(
            parameter("query", alias, false, typed(type))
                .put("description", "An alias of " + field.name() + ".")
                .put("deprecated", true));
      }
    }
    return parameters;
  }

  private static Json parameter(String in, String name, boolean required, Json typed) {
    return typed.put("name", name).put("in", in).put("required", required);
  }

  private static Json body(Route route) {
    Json properties = Json.object();
    for (Field field : route.fields()) {
      Json property = type(field.type().schema()).put("description", field.description());
      if (field.type() == Field.Type.LIST) {
        property.put("items", type("string"));
      } else if (field.type() == Field.Type.MAP) {
        property.put("additionalProperties", type("string"));
      }
      properties.put(field.name(), property);
    }
    List<String> required =
        route.fields().stream().filter(Field::required).map(Field::name).toList();
    return Json.object()
        .put(
            "schema",
            type("object")
                .put("additionalProperties", false)
                .put("required", required)
                .put("properties", properties))
        .put("example", JsonReader.read(route.doc().exampleRequest()));
  }

  private Json success(Route route) {
    List<Json> forms = new ArrayList<>();
    route.doc().responses().forEach(schema -> forms.add(reference(schema)));
    if (forms.isEmpty()) {
      return response("Success.", "text/plain", typed("string"));
    }
    if (route.streams()) {
      forms.add(reference(CommonSchemas.ERROR_RESPONSE));
    }
    Json examples = Json.object();
    int number = 0;
    for (String example : route.doc().exampleResponse()) {
      examples.put("example" + ++number, Map.of("value", JsonReader.read(example)));
    }
    Json content =
        Json.object()
            .put("schema", forms.size() == 1 ? forms.get(0) : Map.of("oneOf", forms))
            .put("examples", examples);
    return route.streams()
        ? response("NDJSON. The schema describes one line.", "application/x-ndjson", content)
        : response("Success.", JSON, content);
  }

  private static Json response(String description, String mediaType, Json content) {
    return Json.object().put("description", description).put("content", Map.of(mediaType, content));
  }

  /** Adds the schema to the components. */
  private Json reference(Schema schema) {
    Json properties = Json.object();
    List<String> required = new ArrayList<>();
    for (Schema.Property property : schema.properties()) {
      Json value = value(property.type());
      // OpenAPI 3.0 ignores the siblings of a reference.
      if (property.type().object().isEmpty()) {
        value.put("description", property.description());
      }
      if (property.presence() == Schema.Presence.NULLABLE) {
        value.put("nullable", true);
      }
      if (property.presence() != Schema.Presence.OPTIONAL) {
        required.add(property.name());
      }
      properties.put(property.name(), value);
    }
    schemas.put(
        schema.name(),
        type("object")
            .put("description", schema.description())
            .put("required", required)
            .put("properties", properties));
    return Json.object().put("$ref", "#/components/schemas/" + schema.name());
  }

  private Json value(Schema.Type type) {
    if (type.object().isPresent()) {
      return reference(type.object().get());
    }
    Json value = type(type.json());
    String elements = type.json().equals("array") ? "items" : "additionalProperties";
    type.element().ifPresent(element -> value.put(elements, value(element)));
    return value;
  }

  private static Json typed(String type) {
    return Json.object().put("schema", type(type));
  }

  /** Without the format, code generators would choose 32 bits for times and sizes. */
  private static Json type(String type) {
    Json json = Json.object().put("type", type);
    return type.equals("integer") ? json.put("format", "int64") : json;
  }
}
