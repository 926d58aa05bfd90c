package io.cadastre.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Programs that were written for the HTTP API of a release still work, and responses match the
 * schemas in the OpenAPI document.
 */
class HttpApiTest {
  /** An API to break. */
  private static final String SAMPLE =
      """
      {"paths":{"/v1/loads":{"post":{
        "parameters":[{"name":"Id","in":"header","required":false,"schema":{"type":"string"}}],
        "requestBody":{"content":{"application/json":{"schema":{
          "required":["path"],
          "properties":{"path":{"type":"string"},"force":{"type":"boolean"}}}}}}}}}}
      """;

  private static final String SAMPLE_RESPONSE = "{\"loads\":[{\"taskId\":7}]}";

  private static HttpApi api;
  private static ResponseSchemas schemas;

  @BeforeAll
  @Timeout(300)
  static void callEveryRoute(@TempDir Path directory) throws Exception {
    api = new HttpApi();
    schemas = documentedSchemas();
    HttpExamples.addTo(api, schemas, directory);
    JsonExamples.addTo(api, schemas);
  }

  private static ResponseSchemas documentedSchemas() throws IOException {
    return new ResponseSchemas(Files.readString(Path.of("../../docs/reference/openapi.json")));
  }

  @Test
  void responsesMatchTheirSchemas() {
    assertThat(schemas.problems()).isEmpty();
  }

  @Test
  void everyDocumentedFieldOccursInAResponse() {
    // These need an unreachable store, a store with a notice, a bucket, a default ACL, a name that
    // the namespace cannot hold, a master with a warning, and a rename that is cancelled too late
    // or meets another writer in a bucket.
    assertThat(schemas.unseenFields())
        .isSubsetOf(
            "Count.staleReason",
            "FeedPage.staleReason",
            "ListEnd.staleReason",
            "Status.staleReason",
            "Status.unverified",
            "Count.skippedEntries",
            "FeedPage.skippedEntries",
            "ListEnd.skippedEntries",
            "Status.skippedEntries",
            "Mounted.notice",
            "Updated.notice",
            "Mounted.access",
            "MountAccessPolicy.policy",
            "MountAccessPolicy.storeUri",
            "Written.inheritsAcl",
            "Renamed.notice",
            "Cancelled.notice",
            "ReportLine.code",
            "Warning.masters",
            "Warning.code",
            "Warning.text");
  }

  @Test
  void theDocumentedExamplesMatchTheirSchemas() throws IOException {
    ResponseSchemas examples = documentedSchemas();
    assertThat(examples.checkExamples()).isGreaterThan(20);
    assertThat(examples.problems()).isEmpty();
  }

  @Test
  void aResponseThatDiffersFromItsSchemaIsReported() throws IOException {
    ResponseSchemas wrong = documentedSchemas();
    String body = "{\"path\":null,\"taskId\":\"7\",\"repeated\":false,\"extra\":1}";
    wrong.checkResponse("POST", "/v1/loads", 200, "application/json", body);
    assertThat(wrong.problems())
        .containsExactlyInAnyOrder(
            "/v1/loads: lacks stateIndex",
            "LoadStarted.path: is null",
            "LoadStarted.taskId: 7 is not of type integer",
            "LoadStarted.extra: is not documented");
  }

  @Test
  void theRoutesAndFieldsOfEveryReleaseAreKept() throws Exception {
    Releases.assertCompatible("http", api.description());
    for (Description release : Releases.of("http").values()) {
      assertEveryRouteHasAResponse(release.lines());
    }
  }

  private static void assertEveryRouteHasAResponse(List<String> lines) {
    for (String route : lines.stream().filter(line -> line.endsWith("is a route")).toList()) {
      assertThat(lines)
          .withFailMessage("%s, but HttpExamples did not call it", route)
          .anyMatch(line -> line.startsWith(route.replace("is a route", "returns 200")));
    }
  }

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/loads | /v1/tasks         | is a route
          post      | put               | is a route
          header    | query             | takes header Id as string
          false     | true              | requires header Id
          force     | forced            | takes field force as boolean
          boolean   | string            | takes field force as boolean
          ["path"]  | ["path","force"]  | requires field force
          taskId    | id                | returns .loads[].taskId as integer
          7         | "7"               | returns .loads[].taskId as integer
          7         | null              | returns .loads[].taskId as integer
          """)
  void aBreakIsReported(String old, String changed, String report) {
    assertThat(breaks(old, changed)).anyMatch(line -> line.endsWith("POST /v1/loads: " + report));
  }

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ["path"] | []
          "force"  | "dryRun":{"type":"boolean"},"force"
          7        | 7,"state":"DONE"
          """)
  void additionsAreAllowed(String old, String changed) {
    assertThat(breaks(old, changed)).isEmpty();
  }

  private static List<String> breaks(String old, String changed) {
    assertThat(SAMPLE + SAMPLE_RESPONSE).contains(old);
    return describe(SAMPLE.replace(old, changed), SAMPLE_RESPONSE.replace(old, changed))
        .breaksOf(describe(SAMPLE, SAMPLE_RESPONSE));
  }

  private static Description describe(String openApi, String response) {
    HttpApi sample = new HttpApi();
    sample.addRequests(openApi);
    sample.addFields("POST /v1/loads", "returns ", response);
    return sample.description();
  }
}
