package io.cadastre.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3Server;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;

/** A bucket behind a proxy that records and delays requests, controlled over HTTP. */
class RecordedStoreFixture extends RealStoreFixture {
  private final HttpServer control;
  private final HttpFaultProxy proxy = new HttpFaultProxy(server().address());
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();

  RecordedStoreFixture(Path directory, RealS3 kind) {
    this(directory, kind.start(directory), kind + "-bucket", newControl());
  }

  RecordedStoreFixture(Path directory, RealS3Server server, String bucket, HttpServer control) {
    super(directory, server, bucket);
    this.control = control;
    proxy
        .on(request -> requests.add(request.method() + " " + request.target()))
        .delay(Duration.ZERO);
    route(
        "/latency",
        millis -> {
          proxy.latency(Duration.ofMillis(Long.parseLong(millis)));
          return "";
        });
    route(
        "/requests",
        unused -> {
          List<String> taken = new ArrayList<>();
          requests.drainTo(taken);
          return String.join("\n", taken);
        });
    control.start();
  }

  static HttpServer newControl() {
    try {
      return HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  final void route(String path, UnaryOperator<String> handler) {
    control.createContext(
        path,
        exchange -> {
          try (exchange) {
            String reply =
                handler.apply(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(reply.getBytes(UTF_8));
          }
        });
  }

  static String url(HttpServer server) {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /**
   * A POST to {@code /latency} sets the delay in milliseconds. One to {@code /requests} returns the
   * requests since the last such call, one on each line.
   */
  final String controlUrl() {
    return url(control);
  }

  @Override
  public Map<String, String> options() {
    return options(proxy.endpoint());
  }

  @Override
  public void close() {
    super.close();
    proxy.close();
    control.stop(0);
  }
}
