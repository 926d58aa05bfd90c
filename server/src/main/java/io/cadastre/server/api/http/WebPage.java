package io.cadastre.server.api.http;

import io.cadastre.server.api.http.request.HttpStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The page that a browser shows: files of the resource folder {@code web}, which ask the API with
 * the rights of whoever looks.
 */
final class WebPage {
  /** Nothing from elsewhere, nothing written into the page, no frame around it. */
  static final String POLICY =
      "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'";

  private static final String HTML = "index.html";
  private static final List<String> FILES =
      List.of(
          HTML,
          "page.css",
          "icon.svg",
          "page.js",
          "api.js",
          "browse.js",
          "cares.js",
          "charts.js",
          "compare.js",
          "entries.js",
          "lake.js",
          "loads.js",
          "paths.js",
          "position.js",
          "cluster.js",
          "elements.js",
          "sizes.js",
          "feeds.js",
          "top.js");
  private static final Map<String, String> TYPE_BY_EXTENSION =
      Map.of(
          "html", "text/html", "css", "text/css", "svg", "image/svg+xml", "js", "text/javascript");

  private WebPage() {}

  /** Its files by the path at which they are served. */
  static Map<String, Supplier<HttpAnswer>> routes() {
    Map<String, Supplier<HttpAnswer>> routes = new TreeMap<>();
    FILES.forEach(name -> {
      String type = TYPE_BY_EXTENSION.get(name.substring(name.lastIndexOf('.') + 1));
      HttpAnswer answer = new HttpAnswer(HttpStatus.OK, type + "; charset=utf-8", read(name));
      routes.put(name.equals(HTML) ? "/" : "/" + name, () -> answer);
    });
    return routes;
  }

  private static String read(String name) {
    try (InputStream file = WebPage.class.getResourceAsStream("/web/" + name)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
