package io.cadastre.stores.azure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;
import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.CadastreFileSystem;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.PythonProcess;
import io.cadastre.stores.RecordedContainer;
import io.cadastre.ufs.azure.Azurite;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UnsupportedFileSystemException;
import org.apache.hadoop.util.functional.FutureIO;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Hadoop and Python clients on a mounted container of Azurite. */
@EnabledIfSystemProperty(named = "cadastre.stores", matches = Azurite.SELECTED)
@Needs(Tool.AZURITE)
class AzureClientsTest {
  private static final Map<String, String> CACHED = Map.of("fs.cadastre.sync.interval", "-1");

  @TempDir static java.nio.file.Path directory;
  private static RecordedContainer container;
  private static TestMaster master;

  private final String prefix = UUID.randomUUID() + "/";
  private final List<FileSystem> opened = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    container = new RecordedContainer(directory.resolve("azurite"));
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start();
    MountOptions options =
        MountOptions.DEFAULT.withMode(0755).withProperties(container.mountOptions());
    master.client().mount("/azure", container.uri(), options);
    String local = "file://" + Files.createDirectory(directory.resolve("local"));
    master.client().mount("/local", local, MountOptions.DEFAULT.withWritable(true));
  }

  @AfterAll
  static void stop() {
    master.close();
    container.close();
  }

  @AfterEach
  void closeClients() throws IOException {
    for (FileSystem files : opened) {
      files.close();
    }
  }

  private FileSystem client(Map<String, String> more) throws IOException {
    Configuration configuration = new Configuration();
    container.hadoopSettings().forEach(configuration::set);
    configuration.set("fs.abfs.impl.disable.cache", "true");
    configuration.set("fs.cadastre.impl", CadastreFileSystem.class.getName());
    configuration.set("fs.cadastre.masters", "127.0.0.1:" + master.httpAddress().getPort());
    configuration.set("fs.cadastre.commit.wait", "0s");
    more.forEach(configuration::set);
    try {
      opened.add(FileSystem.newInstance(URI.create("cadastre:///"), configuration, "admin"));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return opened.get(opened.size() - 1);
  }

  /** A client that has opened its first file in the container. */
  private FileSystem warmClient(Map<String, String> more) throws IOException {
    FileSystem files = client(more);
    assertThat(text(open(files, listed("first", "1")))).isEqualTo("1");
    return files;
  }

  private void write(String name, String text) {
    container.server.put(container.name, prefix + name, text.getBytes(UTF_8));
  }

  private FileStatus listed(String name, String text) throws IOException {
    write(name, text);
    Path path = new Path(null, null, "/azure/" + prefix + name);
    FileStatus status = client(Map.of("fs.cadastre.sync.interval", "0")).getFileStatus(path);
    container.proxy.take();
    return status;
  }

  private static FSDataInputStream open(FileSystem files, FileStatus status) throws IOException {
    return FutureIO.awaitFuture(files.openFile(status.getPath()).withFileStatus(status).build());
  }

  private static String text(FSDataInputStream in) throws IOException {
    try (in) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** Omits the master's checks of the mount's root. */
  private List<String> methods() {
    return container.proxy.take().stream()
        .filter(request -> request.contains(prefix.replace("/", "")))
        .map(request -> request.split(" ")[0])
        .toList();
  }

  private List<String> blobs() {
    return container.server.container(container.name).listBlobs().stream()
        .map(BlobItem::getName)
        .filter(name -> (name + "/").startsWith(prefix))
        .map(name -> name.replace(prefix, ""))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"day=1/f", "a#b?c", "a%20b c", "a@b:c", "a+ü"})
  void anOpenSendsOneHeadAndAListedFileNone(String name) throws IOException {
    FileSystem files = warmClient(Map.of());
    FileStatus file = listed(name, "data");

    assertThat(text(files.open(file.getPath()))).isEqualTo("data");
    assertThat(methods()).containsExactly("HEAD", "GET");
    assertThat(text(open(files, file))).isEqualTo("data");
    assertThat(methods()).containsExactly("GET");
    assertThat(blobs()).containsExactlyInAnyOrder("first", name);
  }

  @Test
  void aBlobOfTheSameSizeIsReadAndRefreshed() throws IOException {
    FileSystem files = warmClient(CACHED);
    FileStatus file = listed("f", "old");
    write("f", "new");

    assertThat(text(open(files, file))).isEqualTo("new");
    methods();
    assertThat(text(open(files, file))).isEqualTo("new");
    assertThat(methods()).containsExactly("GET");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s", "much longer"})
  void byDefaultAChangedLengthFailsOnlyAPlannedRead(String replacement) throws IOException {
    FileSystem files = warmClient(Map.of());
    FileStatus planned = listed("planned", "listed");
    Path plain = listed("plain", "listed").getPath();
    write("planned", replacement);
    write("plain", replacement);

    assertThatThrownBy(() -> text(open(files, planned))).hasMessageContaining("was replaced");
    assertThat(text(files.open(plain))).isEqualTo(replacement);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s", "much longer"})
  void withACacheAChangedLengthFailsOnce(String replacement) throws IOException {
    FileSystem files = warmClient(CACHED);
    FileStatus planned = listed("planned", "listed");
    Path plain = listed("plain", "listed").getPath();
    write("planned", replacement);
    write("plain", replacement);

    assertThatThrownBy(() -> text(open(files, planned))).hasMessageContaining("was replaced");
    assertThatThrownBy(() -> files.open(plain)).hasMessageContaining("was replaced");
    assertThat(text(files.open(plain))).isEqualTo(replacement);
  }

  @Test
  void aDriverThatSendsNoEtagGetsAHead() throws IOException {
    FileSystem files = warmClient(Map.of("fs.azure.io.read.tolerate.concurrent.append", "true"));
    FileStatus file = listed("f", "listed");
    write("f", "much longer");

    assertThatThrownBy(() -> text(open(files, file))).hasMessageContaining("was replaced");
  }

  @Test
  void aDeletedBlobIsForgottenByItsReader() throws IOException {
    FileSystem files = warmClient(Map.of());
    FileStatus file = listed("f", "data");
    container.server.delete(container.name, prefix + "f");

    assertThatThrownBy(() -> text(open(files, file))).isInstanceOf(FileNotFoundException.class);
    assertThat(files.exists(file.getPath())).isFalse();
  }

  /** The manual describes this case, in which ABFS writes during a read. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyReadOnlyCredentialsPreventTheMarkerOfAFileThatBecameADirectory(boolean readOnly)
      throws IOException {
    var values =
        new BlobServiceSasSignatureValues(
            OffsetDateTime.now(ZoneOffset.UTC).plusDays(1), BlobContainerSasPermission.parse("rl"));
    String sas = container.server.container(container.name).generateSas(values);
    FileSystem files =
        warmClient(
            readOnly
                ? Map.of("fs.azure.account.auth.type", "SAS", "fs.azure.sas.fixed.token", sas)
                : Map.of());
    Path file = listed("f", "data").getPath();
    container.server.delete(container.name, prefix + "f");
    write("f/below", "data");

    assertThatThrownBy(() -> files.open(file)).isInstanceOf(IOException.class);
    assertThat(blobs().contains("f")).isEqualTo(!readOnly);
  }

  @Test
  void withACacheChangesAreRefusedWithoutARequest() throws IOException {
    FileSystem files = client(CACHED);
    Path file = listed("f", "data").getPath();
    Path local = new Path(Files.writeString(directory.resolve("source"), "new").toUri());

    assertThatThrownBy(() -> files.create(file, true)).hasMessageContaining("read-only");
    assertThatThrownBy(() -> files.copyFromLocalFile(true, true, local, file))
        .hasMessageContaining("read-only");
    assertThatThrownBy(() -> files.delete(file, false)).hasMessageContaining("read-only");
    assertThat(methods()).isEmpty();
    assertThat(directory.resolve("source")).exists();
  }

  @Test
  void aMoveFromTheContainerDeletesNothing() throws IOException {
    FileSystem files = client(Map.of());
    Path file = listed("f", "data").getPath();

    assertThatThrownBy(
            () -> files.moveToLocalFile(file, new Path(directory.resolve("moved").toUri())))
        .hasMessageContaining("read-only");
    assertThat(methods()).isSubsetOf("HEAD", "GET");
    assertThat(blobs()).containsExactly("f");
  }

  @Test
  void aMissingDriverIsNamed() throws IOException {
    FileSystem files = client(Map.of("fs.abfs.impl", "absent.AzureBlobFileSystem"));
    Path file = listed("f", "data").getPath();

    assertThatThrownBy(() -> files.open(file))
        .isInstanceOf(UnsupportedFileSystemException.class)
        .hasMessageContaining("add hadoop-azure");
  }

  @Test
  void collectingTokensOpensAbfsOnlyIfItIssuesAny() throws IOException {
    assertThat(client(Map.of()).getChildFileSystems()).hasSize(1);
    assertThat(client(Map.of("fs.azure.enable.delegation.token", "true")).getChildFileSystems())
        .hasSize(2);
  }

  @Test
  @Needs(Tool.PYTHON_AZURE)
  void thePythonTestsPass() throws Exception {
    String python = Tool.PYTHON_AZURE.path().toString();
    String scratch = "--basetemp=" + directory.resolve("pytest");
    PythonProcess.run(
        List.of(
            python,
            "-m",
            "pytest",
            "-q",
            "--tb=short",
            scratch,
            "-m",
            "azure",
            "tests/test_azure.py"),
        master,
        Map.of("AZURITE_CONNECTION_STRING", container.connectionString()),
        directory.resolve("pytest.log"));
  }
}
