package io.cadastre.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;

/** A proxy that records and delays the requests to a store, controlled over HTTP. */
public final class RecordingProxy implements AutoCloseable {
  private final HttpServer control;
  private final HttpFaultProxy proxy;
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();

  RecordingProxy(InetSocketAddress store, HttpServer control) {
    this.control = control;
    proxy = new HttpFaultProxy(store);
    proxy
        .on(request -> requests.add(request.method() + " " + request.target()))
        .delay(Duration.ZERO);
    route(
        "/latency",
        millis -> {
          proxy.latency(Duration.ofMillis(Long.parseLong(millis)));
          return "";
        });
    route("/requests", unused -> String.join("\n", take()));
    control.start();
  }

  static HttpServer newControl() {
    try {
      return HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void route(String path, UnaryOperator<String> handler) {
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
   * A POST to {@code /latency} sets the delay in milliseconds. One to {@code /requests} returns
   * {@link #take}, one request on each line.
   */
  String controlUrl() {
    return url(control);
  }

  URI endpoint() {
    return proxy.endpoint();
  }

  /** The requests since the last call, as {@code METHOD TARGET}. */
  public List<String> take() {
    List<String> taken = new ArrayList<>();
    requests.drainTo(taken);
    return taken;
  }

  @Override
  public void close() {
    proxy.close();
    control.stop(0);
  }
}
