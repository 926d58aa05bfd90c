package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.TestMaster;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a master without authentication does for another user of its machine. */
@Timeout(300)
@Needs(Tool.PYTHON)
class LocalUsersTest {
  private static final String OTHER_UID = "54321";

  /** Forwards a port of its own to the master, so that the connections belong to another user. */
  private static final String RELAY =
      """
      import os, socket, sys, threading
      def copy(source, target):
          while data := source.recv(65536):
              target.sendall(data)
      server = socket.create_server(("127.0.0.1", 0))
      os.seteuid(int(sys.argv[2]))
      print(server.getsockname()[1], flush=True)
      while True:
          ends = server.accept()[0], socket.socket()
          ends[1].connect(("127.0.0.1", int(sys.argv[1])))
          for pair in ends, ends[::-1]:
              threading.Thread(target=copy, args=pair).start()
      """;

  private final List<Process> relays = new ArrayList<>();
  private TestMaster master;

  @BeforeEach
  void prepare(@TempDir Path directory) {
    master = TestMaster.in(directory).withHttp();
    assumeTrue(System.getProperty("user.name").equals("root"), "Only root can be another user");
  }

  @AfterEach
  void stop() {
    relays.forEach(Process::destroyForcibly);
    master.close();
  }

  private void start() {
    master.start().client().createDirectory("/private");
  }

  /** An address of this port of the master. */
  private String asOtherUser(int port) throws IOException {
    Process relay =
        new ProcessBuilder(Tool.PYTHON.path().toString(), "-c", RELAY, "" + port, OTHER_UID)
            .start();
    relays.add(relay);
    BufferedReader output = relay.inputReader(StandardCharsets.UTF_8);
    return "127.0.0.1:" + output.readLine();
  }

  /** 0 is the Raft port, 1 the gRPC port, and 2 the HTTP port. */
  private int port(int index) {
    return Integer.parseInt(master.place().split(":", -1)[index + 1]);
  }

  private static HttpResponse<String> get(String address, String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + address + path))
                .header("Cadastre-User", "admin")
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void anotherUserCannotChooseANameOverHttp() throws Exception {
    master.with("cadastre.master.raft.unsafe.no.fsync", "true");
    start();
    String other = asOtherUser(port(2));

    for (String path : List.of("/v1/list?path=/", "/v1/mounts", "/v1/report", "/v1/warnings")) {
      HttpResponse<String> response = get(other, path);
      assertThat(response.statusCode()).as(path).isEqualTo(401);
      assertThat(response.body()).contains("user id " + OTHER_UID, "--secure");
      assertThat(get("127.0.0.1:" + port(2), path).statusCode()).as(path).isEqualTo(200);
    }
    assertThat(get(other, "/health").body()).contains("UNSAFE_SETTING").doesNotContain("fsync");
    assertThat(get(other, "/health/leader").statusCode()).isEqualTo(200);
  }

  @Test
  void anotherUserIsRefusedOverGrpcAndRaft() throws Exception {
    start();
    String other = asOtherUser(port(1));
    MethodDescriptor<?, ?> report = AdminServiceGrpc.getGetReportMethod();
    MethodDescriptor<?, ?> vote =
        report.toBuilder()
            .setFullMethodName("ratis.grpc.RaftServerProtocolService/requestVote")
            .build();

    try (MetadataClient client = MetadataClient.builder().masters(other).user("admin").build()) {
      assertThatThrownBy(() -> client.getStatus("/private")).hasMessageContaining(OTHER_UID);
    }
    assertThat(outcome(other, report)).isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(outcome(asOtherUser(port(0)), vote)).isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(outcome("127.0.0.1:" + port(0), vote)).isNotEqualTo(Status.Code.UNAUTHENTICATED);
  }

  private static <Q, R> Status.Code outcome(String address, MethodDescriptor<Q, R> method) {
    ManagedChannel channel =
        Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
    Q empty = method.parseRequest(InputStream.nullInputStream());
    try {
      Throwable failure =
          catchThrowable(
              () -> ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, empty));
      return failure == null ? Status.Code.OK : Status.fromThrowable(failure).getCode();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void anInsecureNetworkIsOpenToAllUsers() throws Exception {
    master.with("cadastre.security.insecure.network", "true");
    start();

    assertThat(get(asOtherUser(port(2)), "/v1/list?path=/").body()).contains("private");
  }
}
