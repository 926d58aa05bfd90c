package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.json.JsonReader;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.api.http.routes.Routes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** docs/reference/http.md and docs/reference/openapi.json say what the routes are. */
class HttpReferenceTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "http.md");

  @Test
  void thePageIsUpToDate() throws Exception {
    if (Boolean.getBoolean("cadastre.docs.write")) {
      Files.writeString(PAGE, HttpReference.page());
      Files.writeString(PAGE.resolveSibling("openapi.json"), OpenApi.TEXT);
    }
    assertThat(Files.exists(PAGE) ? Files.readString(PAGE) : "")
        .as("docs/reference/http.md is out of date; run this test with -Dcadastre.docs.write=true")
        .isEqualTo(HttpReference.page());
    String described = OpenApi.TEXT;
    assertThat(Files.readString(PAGE.resolveSibling("openapi.json"))).isEqualTo(described);
    Map<?, ?> paths = (Map<?, ?>) ((Map<?, ?>) JsonReader.read(described)).get("paths");
    assertThat(paths).hasSizeGreaterThan(15);
  }

  /** HttpApiTest checks the example responses. */
  @Test
  void everyRouteAcceptsItsExampleRequest() {
    for (Route route : Routes.all()) {
      String request = route.doc().exampleRequest();
      Arguments arguments =
          route.changes()
              ? Arguments.ofBody(route, request.getBytes(StandardCharsets.UTF_8))
              : Arguments.ofQuery(route, request);
      assertThat(route.fields())
          .allMatch(field -> !field.required() || arguments.has(field.name()));
      assertThat(route.fields()).allMatch(field -> field.name().matches("[a-z]+([A-Z][a-z]+)*"));
      if (route.path().startsWith(Api.PREFIX)) {
        assertThat(route.doc().responses()).as(route.path()).isNotEmpty();
        assertThat(route.doc().exampleResponse()).as(route.path()).isNotEmpty();
      }
    }
  }
}
