package io.cadastre.hadoop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.ErrorInfo;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.ErrorJson;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.version.Build;
import io.cadastre.server.api.http.request.HttpStatus;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Answers the attempts to make a directory with given errors, in the masters' own encodings for
 * gRPC and HTTP, and with success once the errors are used up. A real master cannot be made to give
 * every error. Thread-safe.
 */
final class ScriptedMaster implements AutoCloseable {
  private final Map<String, List<MetadataException>> scripts;
  private final Map<String, Integer> attempts = new ConcurrentHashMap<>();
  private final HttpServer http;
  private final Server grpc;

  /**
   * @param scripts the errors, by path
   */
  public ScriptedMaster(Map<String, List<MetadataException>> scripts) throws IOException {
    this.scripts = Map.copyOf(scripts);
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    http = HttpServer.create(anyPort, scripts.size());
    http.createContext("/", this::answer);
    http.start();
    grpc =
        NettyServerBuilder.forAddress(anyPort)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .addService(new Metadata())
            .addService(new Admin())
            .build()
            .start();
  }

  public String httpAddress() {
    return "127.0.0.1:" + http.getAddress().getPort();
  }

  public String grpcAddress() {
    return "127.0.0.1:" + grpc.getPort();
  }

  public int attempts(String path) {
    return attempts.getOrDefault(path, 0);
  }

  private Optional<MetadataException> next(String path) {
    int earlier = attempts.merge(path, 1, Integer::sum) - 1;
    return scripts.get(path).stream().skip(earlier).findFirst();
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Cadastre-Epoch", "1 cluster group");
    // A connection that stays open would delay each small response by 40 ms (Nagle's algorithm).
    exchange.getResponseHeaders().set("Connection", "close");
    if (!exchange.getRequestMethod().equals("POST")) {
      send(exchange, HttpStatus.NOT_FOUND, ErrorJson.of(MetadataException.notFound("anything")));
      return;
    }
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String path = (String) ((Map<?, ?>) JsonReader.read(body)).get("path");
    Optional<MetadataException> failure = next(path);
    if (failure.isEmpty()) {
      send(exchange, HttpStatus.OK, Json.object().put("id", 1));
      return;
    }
    MetadataException error = failure.get();
    send(exchange, HttpStatus.of(error.code()), ErrorJson.of(error));
  }

  private static void send(HttpExchange exchange, int status, Json json) throws IOException {
    try (exchange) {
      byte[] body = json.toString().getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private CallResponse answer(CallRequest call) {
    String path = call.getCreateDirectory().getPath();
    CallResponse.Builder response = CallResponse.newBuilder().setCallId(call.getCallId());
    Optional<ErrorInfo> error = next(path).map(ErrorInfos::toProto);
    if (error.isEmpty()) {
      return response.setDone(Done.getDefaultInstance()).build();
    }
    return response.setError(error.get()).build();
  }

  @Override
  public void close() {
    http.stop(0);
    grpc.shutdownNow();
  }

  private final class Metadata extends MetadataServiceGrpc.MetadataServiceImplBase {
    @Override
    public StreamObserver<RequestFrame> pipeline(StreamObserver<ResponseFrame> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(RequestFrame frame) {
          ResponseFrame.Builder answers = ResponseFrame.newBuilder();
          frame.getCallsList().forEach(call -> answers.addResponses(answer(call)));
          responses.onNext(answers.build());
        }

        @Override
        public void onError(Throwable failure) {
          // The client has gone.
        }

        @Override
        public void onCompleted() {
          responses.onCompleted();
        }
      };
    }
  }

  private static final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
    @Override
    public void getNodeInfo(NodeInfoRequest request, StreamObserver<NodeInfo> response) {
      response.onNext(
          NodeInfo.newBuilder()
              .setNode("m1")
              .setVersion(Build.VERSION)
              .setRole("LEADER")
              .setTerm(1)
              .build());
      response.onCompleted();
    }
  }
}
