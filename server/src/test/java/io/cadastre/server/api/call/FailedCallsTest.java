package io.cadastre.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.BundleFileRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.DiagnosticsServiceGrpc;
import io.cadastre.core.api.proto.DiffRequest;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.LoadMetadataRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.server.testing.TestMaster;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each kind of failed call is in cadastre_calls_errors_total exactly once. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class FailedCallsTest {
  private static final String METRIC = "cadastre_calls_errors_total";
  private static final Caller BOB = Caller.newBuilder().setUser("bob").build();

  private final HttpClient http = HttpClient.newHttpClient();
  private TestMaster master;
  private ManagedChannel channel;
  private Map<String, Long> before;

  @BeforeAll
  void start(@TempDir Path directory) {
    master = TestMaster.in(directory).withHttp().start();
    master.client().createDirectory("/d");
    channel = NettyChannelBuilder.forTarget(master.address()).usePlaintext().build();
  }

  @AfterAll
  void stop() {
    channel.shutdownNow();
    master.close();
  }

  @BeforeEach
  void readCounts() {
    before = new HashMap<>();
    for (String line : master.http("/metrics").lines().toList()) {
      if (line.startsWith(METRIC)) {
        String[] words = line.substring(METRIC.length()).split(" ");
        before.put(words[0], Long.parseLong(words[1]));
      }
    }
  }

  private void assertCountedOnce(String operation, String code) {
    Map<String, Long> expected = before;
    expected.merge("{op=\"%s\",code=\"%s\"}".formatted(operation, code), 1L, Long::sum);
    readCounts();
    assertThat(before).isEqualTo(expected);
  }

  private static void fails(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(StatusRuntimeException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/status?path=/none, get_status, NOT_FOUND",
    "/v1/status?path=/d&access=w, get_status, PERMISSION_DENIED",
    "/v1/list?path=/none, list, NOT_FOUND",
    "/v1/list?path=/&fields=none, rejected_request, INVALID_ARGUMENT",
    "/v1/diff?path=/none, diff, PERMISSION_DENIED",
  })
  void overHttp(String target, String operation, String code) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(master.httpAddress().resolve(target))
            .header("Cadastre-User", "bob")
            .build();
    assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body()).contains(code);
    assertCountedOnce(operation, code);
  }

  @Test
  void streamsOverGrpc() {
    var stub = MetadataServiceGrpc.newBlockingStub(channel);
    stub.list(ListRequest.newBuilder().setPath("/none").setCaller(BOB).build()).next();
    assertCountedOnce("list", "NOT_FOUND");
    stub.diff(DiffRequest.newBuilder().setPath("d").setCaller(BOB).build()).next();
    assertCountedOnce("diff", "INVALID_PATH");
    stub.loadMetadata(LoadMetadataRequest.newBuilder().setPath("d").setCaller(BOB).build()).next();
    assertCountedOnce("load_metadata", "INVALID_PATH");
  }

  @Test
  void administrativeCallsWithAndWithoutAnAuditLine() {
    var stub = DiagnosticsServiceGrpc.newBlockingStub(channel);
    var change = ChangeLogLevelRequest.newBuilder().setLogger("io.cadastre").setLevel("LOUD");
    fails(() -> stub.changeLogLevel(change.build()));
    assertCountedOnce("set_log_level", "INVALID_ARGUMENT");
    fails(() -> stub.changeLogLevel(change.setPreview(true).build()));
    assertCountedOnce(
        DiagnosticsServiceGrpc.getChangeLogLevelMethod().getFullMethodName(), "INVALID_ARGUMENT");
    fails(() -> stub.readBundleFile(BundleFileRequest.getDefaultInstance()).next());
    assertCountedOnce("debug_bundle", "INVALID_ARGUMENT");
    var cancel = CancelCallRequest.newBuilder().setId("?").setCaller(BOB).build();
    fails(() -> TopServiceGrpc.newBlockingStub(channel).cancelCall(cancel));
    assertCountedOnce("cancel_call", "INVALID_ARGUMENT");
  }
}
