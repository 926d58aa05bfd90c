package io.cadastre.stores.matrix;

import com.google.gson.Gson;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.stream.Stream;

/** Cadastre through its HTTP API. The store's own client transfers the contents. */
record JsonClient(HttpClient http, String master, Client store) implements Client {
  private static final Gson JSON = new Gson();

  /** The fields that this client reads, of all responses. */
  private record Line(
      String path, String type, Long size, long bytes, long id, String storeUri, Object error) {}

  /** Sends a GET if the body is null. The names of a tree need no percent-encoding. */
  private Stream<Line> send(String route, Map<String, ?> body) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + master + "/v1/" + route))
            .header("Cadastre-User", System.getProperty("user.name"));
    if (body != null) {
      request
          .header("Content-Type", "application/json")
          .POST(BodyPublishers.ofString(JSON.toJson(body)));
    }
    try {
      HttpResponse<Stream<String>> response = http.send(request.build(), BodyHandlers.ofLines());
      return switch (response.statusCode()) {
        case 200, 201 -> response.body().map(JsonClient::parse);
        case 404 -> throw new FileNotFoundException(response.body().toList().toString());
        default -> throw new IOException(response.body().toList().toString());
      };
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  private static Line parse(String text) {
    Line line = JSON.fromJson(text, Line.class);
    if (line.error() != null) {
      throw new IllegalStateException(text);
    }
    return line;
  }

  private Line call(String route, Map<String, ?> body) throws IOException {
    return send(route, body).toList().getFirst();
  }

  @Override
  public long size(String file) throws IOException {
    try {
      return call("status?path=" + file, null).size();
    } catch (FileNotFoundException e) {
      return NO_SIZE;
    }
  }

  @Override
  public Stream<Entry> list(String query) throws IOException {
    return send("list?path=" + query, null)
        .filter(line -> line.type() != null)
        .map(line -> new Entry(line.path(), line.type().equals("file") ? line.size() : NO_SIZE));
  }

  @Override
  public Stream<Entry> listRecursively(String directory) throws IOException {
    return list(directory + "&recursive");
  }

  @Override
  public Stream<Entry> glob(String directory, String pattern) throws IOException {
    return Client.lastLevel(list(directory + "&pattern=" + pattern), directory, pattern);
  }

  @Override
  public long totalBytes(String directory) throws IOException {
    return call("count?path=" + directory, null).bytes();
  }

  @Override
  public byte[] read(String file) throws IOException {
    return store.read(call("status?path=" + file, null).storeUri());
  }

  @Override
  public void create(String file, byte[] contents) throws IOException {
    Line created = call("create", Map.of("path", file));
    store.create(created.storeUri(), contents);
    call("complete", Map.of("path", file, "id", created.id()));
  }

  @Override
  public void rename(String file, String target) throws IOException {
    call("rename", Map.of("source", file, "destination", target));
  }

  @Override
  public void delete(String file) throws IOException {
    call("delete", Map.of("path", file));
  }
}
