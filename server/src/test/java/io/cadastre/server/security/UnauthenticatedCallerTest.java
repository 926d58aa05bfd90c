package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.TlsCredentials;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.CheckpointServiceGrpc;
import io.cadastre.core.api.proto.ClusterServiceGrpc;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.ReplicaServiceGrpc;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a master that accepts only certificates shows to a caller without one. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnauthenticatedCallerTest {
  private OpensslFiles files;
  private TlsFiles admin;
  private TlsFiles anonymous;
  private TestMaster master;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    files = new OpensslFiles(directory);
    admin = files.tls("P-256.crt", "P-256.key", "ca.crt");
    anonymous = files.trusting("ca.crt");
    master = files.master(admin).with("cadastre.security.impersonators", "hive").start();
    try (MetadataClient client = client(admin).build()) {
      client.createDirectory("/private");
    }
  }

  @AfterAll
  void stop() {
    master.close();
  }

  private MetadataClientBuilder client(TlsFiles tls) {
    return MetadataClient.builder()
        .masters(master.address())
        .tls(tls)
        .probeTimeout(Waits.TIMEOUT)
        .callTimeout(Waits.TIMEOUT);
  }

  private NodeInfo nodeInfo(MetadataClientBuilder builder) {
    try (MetadataClient client = builder.build()) {
      return client.admin().nodeInfos().get(0).info().orElseThrow();
    }
  }

  @Test
  void nodeInfoHasOnlyWhatLeaderDiscoveryNeeds() throws Exception {
    NodeInfo full = nodeInfo(client(admin));
    assertThat(full.getPid()).isPositive();

    NodeInfo open = nodeInfo(client(anonymous));
    assertThat(open.getNode()).isEqualTo("m1");
    assertThat(open.getVersion()).isNotEmpty().isEqualTo(full.getVersion());
    assertThat(open.getClusterId()).isEqualTo(full.getClusterId());
    assertThat(open.getAllFields().keySet())
        .map(field -> field.getName())
        .isSubsetOf(
            "cluster_id",
            "group_id",
            "epoch",
            "node",
            "role",
            "state",
            "term",
            "leader",
            "leader_node",
            "version",
            "applied_index",
            "started_millis");

    String invalid = "file:" + Files.writeString(files.directory().resolve("token"), "invalid");
    assertThat(nodeInfo(client(anonymous).token(invalid)).getPid()).isZero();
  }

  /** The methods of MetadataService name their caller, and SecureClusterTest covers them. */
  @Test
  void everyOtherGrpcMethodIsRefused() {
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                master.address(), TlsCredentials.channel(Optional.of(new ReloadingTls(anonymous))))
            .build();
    try {
      assertThat(
              Stream.of(
                      AdminServiceGrpc.getServiceDescriptor(),
                      ClusterServiceGrpc.getServiceDescriptor(),
                      TopServiceGrpc.getServiceDescriptor(),
                      ReplicaServiceGrpc.getServiceDescriptor(),
                      CheckpointServiceGrpc.getServiceDescriptor())
                  .flatMap(service -> service.getMethods().stream())
                  .filter(method -> outcome(channel, method) != Status.Code.UNAUTHENTICATED)
                  .map(MethodDescriptor::getBareMethodName))
          .containsExactly("GetNodeInfo");
    } finally {
      channel.shutdownNow();
    }
  }

  private static <Q, R> Status.Code outcome(ManagedChannel channel, MethodDescriptor<Q, R> method) {
    Q empty = method.parseRequest(InputStream.nullInputStream());
    Throwable failure =
        catchThrowable(
            () -> ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, empty));
    return failure == null ? Status.Code.OK : Status.fromThrowable(failure).getCode();
  }

  private HttpResponse<String> get(TlsFiles tls, String path) throws Exception {
    URI uri = URI.create("https://" + master.httpAddress().getAuthority() + path);
    HttpRequest throughProxy =
        HttpRequest.newBuilder(uri).header("Authorization", "Basic YW5uOnNlY3JldA==").build();
    return OpensslFiles.https(tls).send(throughProxy, HttpResponse.BodyHandlers.ofString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "quorum",
        "recent",
        "report",
        "top",
        "mounts",
        "loads",
        "policies",
        "status?path=/private",
        "list?path=/",
        "count?path=/",
        "diff?path=/"
      })
  void theHttpApiAnswersWithAChallenge(String route) throws Exception {
    HttpResponse<String> response = get(anonymous, "/v1/" + route);
    assertThat(response.statusCode()).isEqualTo(401);
    assertThat(response.headers().firstValue("WWW-Authenticate"))
        .contains("Bearer realm=\"cadastre\"");
    assertThat(response.body()).contains("must authenticate with a certificate");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/health", "/health/live", "/health/leader", "/metrics", "/"})
  void probesMetricsAndThePageItselfStayOpen(String path) throws Exception {
    assertThat(get(anonymous, path).statusCode()).isEqualTo(200);
  }

  @Test
  void healthHasOnlyTheCodesOfWarnings() throws Exception {
    assertThat(get(anonymous, "/health").body())
        .contains("UNSAFE_SETTING")
        .doesNotContain("impersonators");
    assertThat(get(admin, "/health").body()).contains("impersonators");
  }

  @Test
  void metricsHaveTheSeriesOfAMountButNoPath(@TempDir Path directory) throws Exception {
    Path store = Files.createDirectory(directory.resolve("payroll"));
    try (MetadataClient client = client(admin).build()) {
      client.mount(
          "/payroll",
          store.toUri().toString(),
          MountOptions.DEFAULT.withProperties(Map.of("file.events", "true")));
    }
    await()
        .untilAsserted(() ->
            assertThat(get(admin, "/metrics").body())
                .contains("mount=\"/payroll\"")
                .containsPattern("source=\".*payroll"));

    assertThat(get(anonymous, "/metrics").body())
        .contains("mount=\"hidden-", "source=\"hidden-")
        .doesNotContain("payroll", "=\"/");
  }

  @Test
  void credentialsForAProxyDoNotOverrideACertificate() throws Exception {
    TlsFiles plainUser = files.tls("client-only.crt", "P-256.key", "ca.crt");
    for (String path : List.of("/v1/status?path=/", "/v1/quorum", "/v1/recent")) {
      assertThat(get(plainUser, path).statusCode()).as(path).isEqualTo(200);
    }
  }

  @Test
  void creatingATokenWarnsThatTheMastersWillRefuseIt() {
    Path settings = master.writeConfiguration(files.directory().resolve("master.properties"));
    Said said =
        new Shell(files.directory(), master.address(), settings)
            .run("security", "token", "create", "--user", "etl")
            .succeeds();
    assertThat(said.out()).startsWith("cad_").hasLineCount(1);
    assertThat(said.err()).contains("do not accept tokens: m1", "cadastre.security.authentication");
  }
}
