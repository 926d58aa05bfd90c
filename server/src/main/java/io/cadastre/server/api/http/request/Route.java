package io.cadastre.server.api.http.request;

import io.cadastre.core.json.Schema;
import io.cadastre.server.api.call.Right;
import java.util.List;

/**
 * One method at one path of the API.
 *
 * @param right who may send the request
 * @param streams whether the response is a stream of lines
 */
public record Route(
    String method,
    String path,
    Right right,
    boolean streams,
    List<Field> fields,
    Resource resource,
    Doc doc) {
  /** Serves a request. */
  @FunctionalInterface
  public interface Resource {
    /**
     * Called on an event loop, so it must not block. It responds now or later. An exception becomes
     * the response.
     */
    void answer(ApiExchange exchange);
  }

  /**
   * What the reference page and the OpenAPI document say about a route.
   *
   * @param responses the forms of the response, or of a stream's lines; empty for plain text
   * @param exampleRequest a query or a JSON body
   * @param exampleResponse one JSON object, or one for each line of a stream
   */
  public record Doc(
      String summary, List<Schema> responses, String exampleRequest, List<String> exampleResponse) {
    Doc(String summary) {
      this(summary, List.of(), "", List.of());
    }
  }

  public static Route get(String path, String summary, List<Field> fields, Resource resource) {
    return new Route("GET", path, Right.CALLER, false, fields, resource, new Doc(summary));
  }

  public static Route stream(String path, String summary, List<Field> fields, Resource resource) {
    return new Route("GET", path, Right.CALLER, true, fields, resource, new Doc(summary));
  }

  public static Route post(String path, String summary, List<Field> fields, Resource resource) {
    return new Route("POST", path, Right.CALLER, false, fields, resource, new Doc(summary));
  }

  /** This route for other callers. */
  public Route by(Right who) {
    return new Route(method, path, who, streams, fields, resource, doc);
  }

  public Route returns(Schema... forms) {
    return with(new Doc(doc.summary, List.of(forms), doc.exampleRequest, doc.exampleResponse));
  }

  public Route example(String request, String... response) {
    return with(new Doc(doc.summary, doc.responses, request.strip(), List.of(response)));
  }

  private Route with(Doc other) {
    return new Route(method, path, right, streams, fields, resource, other);
  }

  /** The request methods that it accepts. */
  public List<String> methods() {
    return changes() ? List.of(method) : List.of(method, "HEAD");
  }

  public boolean changes() {
    return method.equals("POST");
  }
}
