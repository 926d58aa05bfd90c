package io.cadastre.hadoop.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cadastre.hadoop.config.Settings;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.zip.CRC32;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;

/** Responds to HTTP requests with the exact bytes that a test chooses, and counts connections. */
public final class SocketServer implements AutoCloseable {
  /** At the end of a response: the server closes the connection there. */
  public static final String HANG_UP = "<hang up>";

  public static final String STATUS =
      "{\"path\":\"/t\",\"type\":\"file\",\"size\":0,\"mode\":\"0644\"}";

  private static final String CERTIFICATES = "../server/src/test/resources/openssl/";
  public static final String CA = CERTIFICATES + "ca.crt";

  public record Received(String method, String target, Map<String, String> headers) {}

  public interface Handler {
    /** The response, a character for each byte. */
    String respond(Received request) throws Exception;
  }

  public final List<Received> requests = new CopyOnWriteArrayList<>();
  public final List<Socket> connections = new CopyOnWriteArrayList<>();
  private final ServerSocket port;

  public SocketServer(Handler handler) throws IOException {
    this(ServerSocketFactory.getDefault(), handler);
  }

  private SocketServer(ServerSocketFactory sockets, Handler handler) throws IOException {
    port = sockets.createServerSocket(0, 100, InetAddress.getLoopbackAddress());
    start(() -> {
      while (true) {
        Socket connection = port.accept();
        connections.add(connection);
        start(() -> serve(connection, handler));
      }
    });
  }

  /** With a certificate from {@link #CA} that is for 127.0.0.1 only. */
  public static SocketServer withTls(Handler handler) throws Exception {
    char[] password = "secret".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(new File(CERTIFICATES + "P-256.p12"), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    return new SocketServer(tls.getServerSocketFactory(), handler);
  }

  /** Runs the task until a socket is closed. */
  private static void start(Callable<?> task) {
    Thread thread = new Thread(new FutureTask<>(task));
    thread.setDaemon(true);
    thread.start();
  }

  private Void serve(Socket connection, Handler handler) throws Exception {
    try (connection) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
      String response = "";
      while (!response.endsWith(HANG_UP)) {
        Received request = read(in);
        requests.add(request);
        response = handler.respond(request);
        connection.getOutputStream().write(response.replace(HANG_UP, "").getBytes(ISO_8859_1));
        if (request.method().equals("CONNECT") && response.startsWith("HTTP/1.1 200")) {
          tunnel(connection, URI.create("//" + request.target()).getPort());
        }
      }
    }
    return null;
  }

  private static void tunnel(Socket client, int port) throws IOException {
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
      start(() -> server.getInputStream().transferTo(client.getOutputStream()));
      client.getInputStream().transferTo(server.getOutputStream());
    }
  }

  private static Received read(BufferedReader in) throws IOException {
    String first = in.readLine();
    if (first == null) {
      throw new IOException("The client has closed the connection");
    }
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
      headers.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 2));
    }
    long unused = in.skip(Long.parseLong(headers.getOrDefault("Content-Length", "0")));
    String[] words = first.split(" ", -1);
    return new Received(words[0], words[1], headers);
  }

  public static String response(int status, String body, String... headers) {
    return head(status, headers) + "Content-Length: " + body.length() + "\r\n\r\n" + body;
  }

  public static String error(int status, String code, String retry) {
    String error = "{\"error\":{\"code\":\"%s\",\"message\":\"no\",\"retry\":\"%s\",%s}}";
    String outcome = retry.equals("never") ? "failed" : "attempt_failed";
    return response(status, error.formatted(code, retry, "\"outcome\":\"" + outcome + "\""));
  }

  /** A chunked response without its last chunk. */
  public static String unfinished(String body, String... headers) {
    String chunk = Integer.toHexString(body.length()) + ";extension\r\n" + body + "\r\n";
    return head(200, headers) + "Transfer-Encoding: chunked\r\n\r\n" + chunk;
  }

  public static String chunked(String body, String... headers) {
    return unfinished(body, headers) + "0\r\nTrailer: 1\r\n\r\n";
  }

  private static String head(int status, String... headers) {
    StringBuilder head = new StringBuilder("HTTP/1.1 " + status + " \r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    return head.toString();
  }

  /** The lines of the files /t/FROM to /t/TO, without the latter. */
  public static String entries(int from, int to) {
    StringBuilder lines = new StringBuilder();
    for (int number = from; number < to; number++) {
      lines.append(STATUS.replace("/t", "/t/" + number)).append('\n');
    }
    return lines.toString();
  }

  public static String end(int entries) {
    return "{\"end\":true,\"entries\":" + entries + "}\n";
  }

  public static String listing(int from, int to) throws IOException {
    return blocks(entries(from, to) + end(to - from));
  }

  /** These JSON lines as the body of a listing, with one frame for each line. */
  public static String blocks(String lines) throws IOException {
    StringBuilder body = new StringBuilder();
    CRC32 checksum = new CRC32();
    for (String line : lines.lines().toList()) {
      Map<String, Object> members = Json.read(line);
      String payload = members.containsKey("path") ? entry(line, members) : line;
      String frame =
          number(payload.length(), 4) + (members.containsKey("path") ? "E" : "L") + payload;
      checksum.update(frame.getBytes(ISO_8859_1));
      body.append(frame).append(number(checksum.getValue(), 4));
    }
    return body.toString();
  }

  private static String entry(String line, Map<String, Object> members) {
    String path = (String) members.get("path");
    int name = path.lastIndexOf('/') + 1;
    return number(1, 4)
        + column(1, path.substring(0, name))
        + column(2, path.substring(name) + "/")
        + column(3, line + "\n")
        + column(7, number((Long) members.get("size"), 8))
        + column(9, number((Long) members.getOrDefault("modifiedMillis", 0L), 8));
  }

  private static String column(int tag, String data) {
    return (char) tag + number(data.length(), 4) + data;
  }

  private static String number(long value, int bytes) {
    byte[] all = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
    return new String(all, 0, bytes, ISO_8859_1);
  }

  public static Configuration configuration(String... masters) {
    Configuration configuration = new Configuration();
    configuration.setStrings(Settings.MASTERS, masters);
    // Each master gets one attempt, so a retry cannot hide a failure.
    configuration.set(Settings.TIMEOUT, "1ms");
    return configuration;
  }

  public static FileSystem fileSystem(Configuration configuration) throws IOException {
    return FileSystem.newInstance(URI.create("cadastre:///"), configuration);
  }

  public FileSystem fileSystem() throws IOException {
    return fileSystem(configuration(address()));
  }

  public int port() {
    return port.getLocalPort();
  }

  public String address() {
    return "127.0.0.1:" + port();
  }

  @Override
  public void close() throws IOException {
    port.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
