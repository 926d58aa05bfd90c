package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.util.DateTimeRfc1123;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A model of List Blobs and Get Account Information as Azure documents them, with what Azurite
 * lacks: opaque markers, short and empty pages, repeated prefixes, encoded names, and hierarchical
 * accounts. It records requests, and verifies no signature.
 */
public final class MemoryBlobs implements BlobServer {
  static {
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  /** A request as it arrived. */
  public record Request(String method, Map<String, String> query, String authorization) {}

  /** A response; {@code headers} alternates names and values. */
  public record Response(int status, String body, String... headers) {
    public static Response error(int status, String code) {
      return new Response(
          status, "<Error><Code>" + code + "</Code></Error>", "x-ms-error-code", code);
    }
  }

  /** A blob's properties. Its checksum is empty if it has none. */
  public record Blob(
      int size, long version, boolean folder, Instant modified, String type, String checksum) {}

  public volatile InstantSource clock = InstantSource.system();

  public final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  /** Responds in place of the model, unless it returns null. */
  public volatile Function<Request, Response> fault = request -> null;

  /** Makes pages short, empty or overlapping at random; null for full pages. */
  public volatile Random unevenPages;

  public volatile boolean ignoresStart;

  /** Whether a hierarchical account answers a recursive listing, whose order is not modeled. */
  public volatile boolean listsRecursively;

  public volatile boolean hierarchical;

  /** Whether a hierarchical account sorts the directory {@code a} before {@code a-b}. */
  public volatile boolean listsByName;

  /** Names compare as UTF-16. */
  private final Map<String, NavigableMap<String, Blob>> containers = new ConcurrentHashMap<>();

  private final AtomicLong versions = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  public MemoryBlobs() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/" + ACCOUNT + "/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  @Override
  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/" + ACCOUNT);
  }

  @Override
  public Map<String, String> options() {
    Map<String, String> options = new HashMap<>(BlobServer.super.options());
    if (hierarchical) {
      options.put(AzureOptions.HIERARCHICAL, "true");
    }
    return options;
  }

  @Override
  public String newContainer() {
    String name = "lake-" + versions.incrementAndGet();
    containers.put(name, new ConcurrentSkipListMap<>());
    return name;
  }

  @Override
  public void deleteContainer(String container) {
    containers.remove(container);
  }

  @Override
  public void put(String container, String name, byte[] content) {
    put(container, name, content.length, "BlockBlob", UUID.nameUUIDFromBytes(content).toString());
  }

  /** Gives a blob these properties, and a new ETag and time. */
  public void put(String container, String name, int size, String type, String checksum) {
    add(
        container,
        name,
        new Blob(size, versions.incrementAndGet(), false, clock.instant(), type, checksum));
  }

  /** The blobs of a container, which the caller may move and restore. */
  public NavigableMap<String, Blob> blobs(String container) {
    return containers.get(container);
  }

  @Override
  public void folder(String container, String name) {
    add(
        container,
        name,
        new Blob(0, versions.incrementAndGet(), true, clock.instant(), "BlockBlob", ""));
  }

  private void add(String container, String name, Blob blob) {
    if (hierarchical && name.contains("/")) {
      folder(container, name.substring(0, name.lastIndexOf('/')));
    }
    containers.get(container).put(name, blob);
  }

  @Override
  public void delete(String container, String name) {
    containers.get(container).remove(name);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Map<String, String> query = new HashMap<>();
      for (String parameter : exchange.getRequestURI().getRawQuery().split("&")) {
        String[] pair = parameter.split("=", 2);
        query.put(pair[0], URLDecoder.decode(pair[1], UTF_8));
      }
      Request request =
          new Request(
              exchange.getRequestMethod(),
              query,
              exchange.getRequestHeaders().getFirst("Authorization"));
      requests.add(request);
      String container = exchange.getRequestURI().getPath().substring(ACCOUNT.length() + 2);
      Response response =
          Objects.requireNonNullElseGet(fault.apply(request), () -> respond(container, query));
      exchange.getResponseHeaders().add("Content-Type", "application/xml");
      for (int i = 0; i < response.headers().length; i += 2) {
        exchange.getResponseHeaders().add(response.headers()[i], response.headers()[i + 1]);
      }
      byte[] body = response.body().getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Response respond(String container, Map<String, String> query) {
    if ("account".equals(query.get("restype"))) {
      return new Response(200, "", "x-ms-is-hns-enabled", Boolean.toString(hierarchical));
    }
    NavigableMap<String, Blob> blobs = containers.get(container);
    if (blobs == null) {
      return Response.error(404, "ContainerNotFound");
    }
    String prefix = query.getOrDefault("prefix", "");
    if (hierarchical
        && (!(query.containsKey("delimiter") || listsRecursively)
            || query.containsKey("startFrom"))) {
      return Response.error(501, "NotModeled");
    }
    for (int slash = prefix.indexOf('/');
        hierarchical && slash >= 0;
        slash = prefix.indexOf('/', slash + 1)) {
      Blob above = blobs.get(prefix.substring(0, slash));
      if (above != null && !above.folder()) {
        return Response.error(409, "PathConflict");
      }
    }
    return page(entries(blobs, prefix, query), query);
  }

  /** The elements of the whole listing, by their place in its order. */
  private NavigableMap<String, String> entries(
      NavigableMap<String, Blob> blobs, String prefix, Map<String, String> query) {
    String start = ignoresStart ? "" : query.getOrDefault("startFrom", "");
    boolean delimited = query.containsKey("delimiter");
    NavigableMap<String, String> entries = new TreeMap<>();
    for (Map.Entry<String, Blob> blob :
        blobs.tailMap(start.compareTo(prefix) > 0 ? start : prefix, true).entrySet()) {
      if (!blob.getKey().startsWith(prefix)) {
        break;
      }
      String name = blob.getKey() + (hierarchical && blob.getValue().folder() ? "/" : "");
      int slash = delimited ? name.indexOf('/', prefix.length()) : -1;
      if (slash < 0) {
        entries.put(name, element(name, blob.getValue(), "metadata".equals(query.get("include"))));
      } else {
        entries.put(
            name.substring(0, listsByName ? slash : slash + 1),
            "<BlobPrefix>"
                + name(name.substring(0, slash + 1))
                + (hierarchical
                    ? "<Properties><ResourceType>directory</ResourceType></Properties>"
                    : "")
                + "</BlobPrefix>");
      }
    }
    return entries;
  }

  private Response page(NavigableMap<String, String> entries, Map<String, String> query) {
    String marker = query.getOrDefault("marker", "");
    // The marker has a counter, and the first entry that its page may have.
    String first =
        marker.isEmpty()
            ? ""
            : new String(Base64.getDecoder().decode(marker.split("!", -1)[1]), UTF_8);
    List<Map.Entry<String, String>> rest = List.copyOf(entries.tailMap(first, true).entrySet());
    int size = Math.min(rest.size(), Math.min(5_000, Integer.parseInt(query.get("maxresults"))));
    Random random = unevenPages;
    size = random == null ? size : random.nextInt(size + 1);
    String next = size < rest.size() ? rest.get(size).getKey() : null;
    if (random != null
        && size > 1
        && rest.get(size - 1).getValue().startsWith("<BlobPrefix")
        && random.nextBoolean()) {
      next = rest.get(size - 1).getKey();
    }
    return new Response(
        200,
        "\ufeff<?xml version=\"1.0\" encoding=\"utf-8\"?><EnumerationResults><Blobs>"
            + rest.subList(0, size).stream().map(Map.Entry::getValue).collect(Collectors.joining())
            + "</Blobs><NextMarker>"
            + (next == null
                ? ""
                : versions.incrementAndGet()
                    + "!"
                    + Base64.getEncoder().encodeToString(next.getBytes(UTF_8)))
            + "</NextMarker></EnumerationResults>");
  }

  private String element(String name, Blob blob, boolean metadata) {
    return "<Blob>"
        + name(name)
        + ("<Properties><Last-Modified>"
            + new DateTimeRfc1123(blob.modified().atOffset(ZoneOffset.UTC))
            + "</Last-Modified>")
        + ("<Etag>0x8D" + blob.version() + "</Etag>")
        + ("<BlobType>"
            + blob.type()
            + "</BlobType><Content-MD5>"
            + blob.checksum()
            + "</Content-MD5>")
        + (hierarchical ? "<ResourceType>file</ResourceType>" : "")
        + ("<Content-Length>" + blob.size() + "</Content-Length></Properties>")
        + (metadata && blob.folder()
            ? "<Metadata><Hdi_isfolder>true</Hdi_isfolder></Metadata>"
            : "<Metadata/>")
        + "</Blob>";
  }

  /** XML cannot hold U+FFFE and U+FFFF. */
  private static String name(String name) {
    return name.contains("\ufffe") || name.contains("\uffff")
        ? "<Name Encoded=\"true\">" + URLEncoder.encode(name, UTF_8).replace("+", "%20") + "</Name>"
        : "<Name>" + name.replace("&", "&amp;").replace("<", "&lt;") + "</Name>";
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
