package io.cadastre.api;

import io.cadastre.core.json.JsonReader;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Describes the HTTP API: requests from the OpenAPI document, responses from examples. */
final class HttpApi {
  private static final Set<String> TRANSPORT_HEADERS =
      Set.of("connection", "content-length", "date", "transfer-encoding");

  private final Description description = new Description();

  Description description() {
    return description;
  }

  /** Adds the routes of an OpenAPI document, with their parameters and body fields. */
  void addRequests(String openApi) {
    object(JsonReader.read(openApi), "paths")
        .forEach((path, methods) ->
            object(methods)
                .forEach((method, operation) ->
                    addRequest(
                        method.toString().toUpperCase(Locale.ROOT) + " " + path,
                        object(operation))));
  }

  private void addRequest(String route, Map<?, ?> operation) {
    description.offer(route, "is a route");
    for (Object item : (List<?>) operation.get("parameters")) {
      Map<?, ?> parameter = object(item);
      addInput(
          route,
          parameter.get("in") + " " + parameter.get("name"),
          object(parameter, "schema"),
          Boolean.TRUE.equals(parameter.get("required")));
    }
    if (operation.containsKey("requestBody")) {
      Map<?, ?> body = object(operation, "requestBody", "content", "application/json", "schema");
      List<?> required = (List<?>) body.get("required");
      object(body, "properties")
          .forEach((name, schema) ->
              addInput(route, "field " + name, object(schema), required.contains(name)));
    }
  }

  private void addInput(String route, String name, Map<?, ?> schema, boolean required) {
    description.offer(route, "takes " + name + " as " + schema.get("type"));
    if (required) {
      description.require(route, name);
    }
  }

  /** Adds the status, the header names and the JSON fields of a response. */
  void addResponse(HttpResponse<String> response) {
    String route = response.request().method() + " " + response.uri().getPath();
    String returns = "returns " + response.statusCode();
    String type = mediaType(response);
    description.offer(route, returns + " as " + type);
    for (String header : response.headers().map().keySet()) {
      String name = header.toLowerCase(Locale.ROOT);
      if (!TRANSPORT_HEADERS.contains(name)) {
        description.offer(route, returns + " with header " + name);
      }
    }
    if (type.equals("application/json")) {
      addFields(route, returns + " with ", response.body());
    } else if (type.equals("application/x-ndjson")) {
      response.body().lines().forEach(line -> addFields(route, returns + " with ", line));
    }
  }

  static String mediaType(HttpResponse<String> response) {
    return response.headers().firstValue("Content-Type").orElse("").replaceFirst(";.*", "");
  }

  /** Adds the path and the type of every value in a JSON text that is not null. */
  void addFields(String subject, String prefix, String json) {
    addValue(subject, prefix, JsonReader.read(json));
  }

  private void addValue(String subject, String path, Object value) {
    if (value instanceof Map<?, ?> object) {
      object.forEach((name, field) -> addValue(subject, path + "." + name, field));
    } else if (value instanceof List<?> list) {
      description.offer(subject, path + " as array");
      list.forEach(item -> addValue(subject, path + "[]", item));
    } else if (value != null) {
      description.offer(subject, path + " as " + type(value));
    }
  }

  private static String type(Object value) {
    if (value instanceof Number) {
      return value instanceof Long ? "integer" : "number";
    }
    return value instanceof Boolean ? "boolean" : "string";
  }

  /** The object at a path of member names. */
  static Map<?, ?> object(Object json, String... path) {
    Map<?, ?> object = (Map<?, ?>) json;
    for (String name : path) {
      object = (Map<?, ?>) object.get(name);
    }
    return object;
  }
}
