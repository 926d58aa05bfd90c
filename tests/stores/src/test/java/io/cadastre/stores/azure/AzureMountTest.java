package io.cadastre.stores.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.secret.Redactor;
import io.cadastre.core.secret.ResolvedSecrets;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.azure.BlobServer;
import io.cadastre.ufs.azure.MemoryBlobs;
import io.cadastre.ufs.azure.MemoryBlobs.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A master with a container of the model, as its operator sees it. */
public class AzureMountTest {
  private static final String SIGNATURE = "c2lnbmF0dXJlLW9mLWEtdGVzdA";

  @TempDir Path directory;
  private MemoryBlobs blobs;
  private String container;
  private String uri;
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start() throws IOException {
    blobs = new MemoryBlobs();
    container = blobs.newContainer();
    uri = BlobServer.uri(container, "root");
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start();
    client = master.client();
  }

  @AfterEach
  void stop() {
    master.close();
    blobs.close();
  }

  private MountOptions options() throws IOException {
    return MountOptions.DEFAULT.withProperties(blobs.mountOptions(directory));
  }

  private void plant() {
    blobs.folder(container, "root/empty");
    blobs.folder(container, "root/d");
    List.of("d/f", "d-1", "implied/g")
        .forEach(name -> blobs.put(container, "root/" + name, new byte[3]));
  }

  public static List<String> paths(MetadataClient client, String path, ListOptions options) {
    List<String> paths = new ArrayList<>();
    try (ListStream pages = client.list(path, options.withRecursive(true))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(entry.getPath())));
    }
    return paths;
  }

  static List<String> currentPaths(MetadataClient client) {
    return paths(
        client, "/m", ListOptions.DEFAULT.withRead(ReadOptions.DEFAULT.withSyncIntervalMillis(0)));
  }

  public static Map<String, MountCheck.Status> check(MetadataClient client) {
    return client
        .checkMount(MountCheckRequest.ofMount("/m").withTestWrites(true))
        .value()
        .getChecksList()
        .stream()
        .collect(Collectors.toMap(MountCheck::getName, MountCheck::getStatus));
  }

  @Test
  void aMountShowsFoldersAsDirectoriesAndKeepsThemWhenItsContainerIsDeleted() throws IOException {
    plant();
    client.mount("/m", uri, options());
    List<String> all =
        List.of("/m/d", "/m/d/f", "/m/d-1", "/m/empty", "/m/implied", "/m/implied/g");
    assertThat(currentPaths(client)).containsExactlyInAnyOrderElementsOf(all);
    assertThat(check(client))
        .containsKeys("clock", "listing", "ranges")
        .doesNotContainValue(MountCheck.Status.FAILED)
        .doesNotContainValue(MountCheck.Status.WARNING);
    assertThat(
            master
                .http("/metrics")
                .lines()
                .filter(line -> line.startsWith("cadastre_ufs_requests_total")))
        .anyMatch(line -> line.matches("(?i)(?=.*\"/m\")(?=.*\"LIST\").* [1-9].*"));

    blobs.deleteContainer(container);
    assertThatThrownBy(() -> currentPaths(client))
        .hasMessageContaining("the container does not exist");
    ListOptions loaded =
        ListOptions.DEFAULT.withRead(ReadOptions.DEFAULT.withSyncIntervalMillis(-1));
    assertThat(paths(client, "/m", loaded)).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void theCheckWarnsOfAServerThatIgnoresTheStart() throws IOException {
    plant();
    blobs.ignoresStart = true;
    client.mount("/m", uri, options());
    assertThat(check(client))
        .containsEntry("listing", MountCheck.Status.OK)
        .containsEntry("ranges", MountCheck.Status.WARNING);
  }

  @Test
  void aWritableMountIsRefusedWithTheReason() throws IOException {
    MountOptions options = options();
    assertThatThrownBy(() -> client.mount("/m", uri, options.withWritable(true)))
        .hasMessageContaining("only be mounted read-only");
    client.mount("/m", uri, options);
    assertThatThrownBy(() -> client.updateMount("/m", MountChanges.NONE.withWritable(true)))
        .hasMessageContaining("only be mounted read-only");
    assertThatThrownBy(() -> client.createDirectory("/m/new", DirectoryOptions.DEFAULT))
        .hasMessageContaining("write with Azure's own tools")
        .hasMessageNotContaining("--writable");
  }

  @Test
  void theBalanceCountsTheLargerPagesOfAzure() throws IOException {
    IntStream.range(0, 1_500).forEach(n -> blobs.put(container, "root/f" + n, new byte[0]));
    client.mount("/m", uri, options());
    assertThat(paths(client, "/m", ListOptions.DEFAULT)).hasSize(1_500);
    await()
        .untilAsserted(() ->
            assertThat(
                    client
                        .listMountStates()
                        .value()
                        .getMounts(0)
                        .getState()
                        .getBalance()
                        .getTotal()
                        .getSaved())
                .isEqualTo(1));
  }

  @Test
  void anotherSpellingOfAMountedContainerOverlaps() throws IOException {
    MountOptions options = options();
    client.mount("/m", uri, options);
    String other = uri.replace("abfs:", "abfss:").replace(".dfs.", ".blob.") + "/d";
    assertThatThrownBy(() -> client.mount("/n", other, options)).hasMessageContaining("overlaps");
  }

  @Test
  void aHierarchicalAccountNeedsTheOptionAndIsCalledUntested() throws IOException {
    MountOptions flat = options();
    client.mount("/upgraded", BlobServer.uri(blobs.newContainer(), ""), flat);
    blobs.hierarchical = true;
    plant();
    MountOptions stated = options();
    assertThatThrownBy(() -> client.mount("/m", uri, flat))
        .hasMessageContaining("azure.hierarchical=true");
    assertThatThrownBy(
            () -> client.updateMount("/upgraded", MountChanges.NONE.withSet(stated.properties())))
        .hasMessageContaining("mount it again");

    assertThat(client.mount("/m", uri, stated.withOwner("etl").withMode(0750)).value().getNotice())
        .contains("untested");
    assertThat(currentPaths(client)).contains("/m/d/f", "/m/d-1", "/m/empty", "/m/implied/g");
    assertThat(client.getStatus("/m/implied").value())
        .matches(status -> status.getOwner().equals("etl") && status.getMode() == 0750);
    assertThat(check(client))
        .containsEntry("account", MountCheck.Status.WARNING)
        .containsEntry("listing", MountCheck.Status.OK);
  }

  private Map<String, String> withToken(String parameters) throws IOException {
    Path file = Files.createTempFile(directory, "token", "");
    Files.writeString(file, parameters + "&sig=" + SIGNATURE);
    return Map.of("azure.endpoint", blobs.endpoint().toString(), "azure.sas.token", "file:" + file);
  }

  private MountCheck checkOf(String name, Map<String, String> options) {
    return client
        .checkMount(MountCheckRequest.ofStore(uri, MountOptions.DEFAULT.withProperties(options)))
        .value()
        .getChecksList()
        .stream()
        .filter(check -> check.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "se=2020-01-01, expired at 2020-01-01",
    "se=2020-01-01T10:00%2B02:00, expired at 2020-01-01T08:00:00Z",
    "st=2099-01-01T10:00:00.1234567Z&se=2099-02-01, is not valid before 2099-01-01",
    "se=2099-01-01T10:00, has the permissions 'r' until 2099-01-01",
    "se=soon, has the permissions 'r'"
  })
  void theCheckSaysWhyATokenIsRefused(String times, String reason) throws IOException {
    blobs.fault = request -> Response.error(403, "AuthenticationFailed");
    MountCheck connection = checkOf("connection", withToken("sv=2026-02-06&sp=r&" + times));
    assertThat(connection.getDetail()).contains(reason).doesNotContain(Redactor.HIDDEN);
    assertThat(connection.getRemedy()).contains("azure.sas.token");
  }

  @Test
  void theCheckExplainsAMalformedTokenInFull() throws IOException {
    assertThat(checkOf("options", withToken("sp=l")).getDetail())
        .contains("is not a SAS token")
        .doesNotContain(Redactor.HIDDEN);
  }

  @Test
  void aNearExpiryDoesNotHideThatATokenAllowsWrites() throws IOException {
    assertThat(checkOf("token", withToken("sv=2026-02-06&sp=rwdl&se=2020-01-01")).getDetail())
        .contains("expires at 2020-01-01", "permissions 'wd'");
  }

  @Test
  void newCredentialsThatTheStoreRefusesAreReported() throws IOException {
    client.mount("/m", uri, MountOptions.DEFAULT.withProperties(withToken("sv=1&sp=l")));
    blobs.fault =
        request ->
            "r".equals(request.query().get("sp"))
                ? Response.error(403, "AuthorizationPermissionMismatch")
                : null;
    MountChanges wrong = MountChanges.NONE.withSet(withToken("sv=1&sp=r"));
    assertThat(client.updateMount("/m", wrong).value().getNotice())
        .contains("The mount was changed", "status 403");
    MountChanges right = MountChanges.NONE.withSet(withToken("sv=1&sp=rl"));
    assertThat(client.updateMount("/m", right).value().getNotice()).isEmpty();

    MountChanges second = MountChanges.NONE.withSet(blobs.mountOptions(directory));
    assertThatThrownBy(() -> client.updateMount("/m", second))
        .hasMessageContaining("--remove-option");
  }

  @Test
  void anEndpointWithAWrongPathIsNamedAsTheCause() {
    blobs.fault = request -> Response.error(404, "ResourceNotFound");
    assertThatThrownBy(() -> client.mount("/m", uri, options()))
        .hasMessageContaining("azure.endpoint");
  }

  @Test
  void noSecretIsStoredOrShown() throws IOException {
    assertThatThrownBy(
            () -> client.mount("/m", uri, MountOptions.DEFAULT.withProperties(blobs.options())))
        .hasMessageContaining("must not be written to the journal");
    Path token =
        Files.writeString(directory.resolve("token"), "?sv=2026-02-06&sp=rwl&sig=" + SIGNATURE);
    client.mount(
        "/m",
        uri,
        MountOptions.DEFAULT.withProperties(
            Map.of(
                "azure.endpoint",
                blobs.endpoint().toString(),
                "azure.sas.token",
                "file:" + token)));
    assertThat(check(client)).containsEntry("token", MountCheck.Status.WARNING);
    blobs.fault = request -> new Response(403, "<Error>" + request.query() + "</Error>");
    Shell shell = new Shell(directory, master.address());
    String shown =
        shell.run("fs", "load-metadata", "-R", "-F", "/m").toString()
            + shell.run("fs", "check-mount", "/m")
            + shell.run("--json", "fs", "mounts");
    assertThat(shown).contains(uri, "status 403").doesNotContain(SIGNATURE, "***@");
    assertThat(new Redactor(ResolvedSecrets.all()).redact("bare " + SIGNATURE))
        .isEqualTo("bare ***");
  }
}
