package io.cadastre.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.Gson;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.config.ConfigKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code client-cases.json} against a master. A subclass connects it to one client.
 *
 * <ul>
 *   <li>{@code addresses}: a call succeeds. The runner replaces PORT, and resolves {@code host} to
 *       loopback.
 *   <li>{@code invalidAddresses}: the error names the setting and the address.
 *   <li>{@code addressesWithPath}: HTTP clients send the path before each route, and gRPC clients
 *       refuse it.
 *   <li>{@code storeUrls}: a call that gets one in place of a path fails.
 *   <li>{@code users}: the user owns the directory that it creates.
 *   <li>{@code invalidUsers}: HTTP clients refuse the name, and gRPC carries it unchanged.
 *   <li>{@code partitions}: the pattern loads no files but its matches from the store.
 *   <li>{@code patterns}: of {@code files}, the pattern finds {@code matches}. {@code except} gives
 *       a client's intended difference.
 * </ul>
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
public abstract class ClientCases {
  /** The files of the table are in this directory. */
  private static final String FILES = "/files/";

  private record Address(String address, String host) {}

  private record Glob(String pattern, List<String> matches, Map<String, List<String>> except) {}

  private record Partitions(List<String> files, String pattern, List<String> matches) {}

  private record Table(
      List<Address> addresses,
      List<String> invalidAddresses,
      List<String> addressesWithPath,
      List<String> storeUrls,
      Partitions partitions,
      List<String> users,
      List<String> invalidUsers,
      List<String> files,
      List<Glob> patterns) {}

  /** For files of the test. */
  protected Path directory;

  private Table table;
  private TestMaster master;
  private MetadataClient admin;

  /** The port of the protocol that the client speaks. */
  protected abstract int port(TestMaster running);

  /** Creates a directory with the client, or throws an exception with the client's message. */
  protected abstract void mkdir(String address, String user, String path) throws Exception;

  @BeforeAll
  protected final void start(@TempDir Path temporary) throws IOException {
    try (InputStream in = ClientCases.class.getResourceAsStream("/client-cases.json")) {
      table =
          new Gson().fromJson(new String(in.readAllBytes(), StandardCharsets.UTF_8), Table.class);
    }
    directory = temporary;
    master =
        TestMaster.in(directory)
            .withHttp()
            .with(ConfigKeys.HTTP_HOSTS.name(), String.join(",", hosts()))
            .start();
    admin = master.client();
    admin.setAttributes("/", AttributeChanges.NONE.mode(0777));
  }

  @AfterAll
  protected final void stop() {
    master.close();
  }

  private List<String> hosts() {
    return table.addresses().stream().map(Address::host).filter(Objects::nonNull).toList();
  }

  private String withPort(String address) {
    return address.replace("PORT", Integer.toString(port(master)));
  }

  protected final String address() {
    return withPort("127.0.0.1:PORT");
  }

  private static <T> Stream<DynamicTest> each(List<T> cases, ThrowingConsumer<T> test) {
    assertThat(cases).isNotEmpty();
    return DynamicTest.stream(cases.stream(), Object::toString, test);
  }

  /** Needs a second JVM, because a JVM chooses its hosts file and its charset when it starts. */
  @Test
  protected final void addressesAndUsersWorkEvenIfTheDefaultCharsetIsAscii() throws Exception {
    Path hosts = directory.resolve("hosts");
    Files.writeString(hosts, "127.0.0.1 localhost " + String.join(" ", hosts()) + "\n");
    List<Mkdir> calls = new ArrayList<>();
    table
        .addresses()
        .forEach(
            each -> calls.add(new Mkdir(withPort(each.address()), "admin", "/" + calls.size())));
    table.users().forEach(user -> calls.add(new Mkdir(address(), user, "/" + calls.size())));
    Path script = Files.writeString(directory.resolve("calls.json"), new Gson().toJson(calls));
    Path log = directory.resolve("calls.log");

    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djdk.net.hosts.file=" + hosts,
                "-Dfile.encoding=US-ASCII",
                "-cp",
                System.getProperty("java.class.path"),
                ClientCases.class.getName(),
                getClass().getName(),
                script.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(child.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      child.destroyForcibly();
    }

    calls.forEach(call -> assertOwner(call.path(), call.user()));
  }

  private record Mkdir(String address, String user, String path) {}

  /** The second JVM. Its arguments are the subclass and a file of calls. */
  public static void main(String[] arguments) throws Exception {
    ClientCases client =
        Class.forName(arguments[0]).asSubclass(ClientCases.class).getConstructor().newInstance();
    Path script = Path.of(arguments[1]);
    client.directory = script.getParent();
    int failures = 0;
    for (Mkdir call : new Gson().fromJson(Files.readString(script), Mkdir[].class)) {
      try {
        client.mkdir(call.address(), call.user(), call.path());
      } catch (Exception e) {
        System.out.println(call + ": " + e);
        failures++;
      }
    }
    System.exit(failures);
  }

  private void assertOwner(String path, String user) {
    // Hadoop's tests run with an older AssertJ, which lacks isEqualTo(String).
    assertEquals(user, admin.getStatus(path).value().getOwner());
  }

  @TestFactory
  protected final Stream<DynamicTest> users() {
    return each(table.users(), this::assertArrivesUnchanged);
  }

  private void assertArrivesUnchanged(String user) throws Exception {
    String path = "/" + UUID.randomUUID();
    mkdir(address(), user, path);
    assertOwner(path, user);
  }

  @TestFactory
  protected final Stream<DynamicTest> invalidAddresses() {
    return each(
        table.invalidAddresses(),
        address ->
            assertThat(refusal(withPort(address), "admin")).contains("masters", withPort(address)));
  }

  /** The master serves nothing at that path, so the call fails unless the client drops it. */
  @TestFactory
  protected final Stream<DynamicTest> addressesWithPath() {
    return each(
        table.addressesWithPath(),
        address -> assertThat(refusal(withPort(address), "admin")).contains("staging"));
  }

  @TestFactory
  protected final Stream<DynamicTest> storeUrls() {
    return each(
        table.storeUrls(),
        url ->
            assertThat(
                    assertThrows(Exception.class, () -> mkdir(address(), "admin", url))
                        .getMessage())
                .containsPattern("mount point|Wrong FS"));
  }

  /** No HTTP header can hold these names, but gRPC can. */
  @TestFactory
  protected final Stream<DynamicTest> invalidUsers() {
    if (port(master) != master.httpAddress().getPort()) {
      return each(table.invalidUsers(), this::assertArrivesUnchanged);
    }
    return each(
        table.invalidUsers(),
        user -> assertThat(refusal(address(), user)).containsIgnoringCase("user"));
  }

  private String refusal(String address, String user) {
    return assertThrows(Exception.class, () -> mkdir(address, user, "/refused")).getMessage();
  }

  /** A client's expansion of patterns. */
  protected interface Expansion {
    List<String> of(String absolutePattern) throws Exception;
  }

  /**
   * The tests for a client that has patterns.
   *
   * @param client its name in the table's exceptions
   */
  protected final Stream<DynamicTest> patterns(String client, Expansion expansion) {
    table
        .files()
        .forEach(file ->
            admin.createFile(
                FILES + file, FileOptions.DEFAULT.withParents(true).withComplete(true)));
    DynamicTest pruning =
        DynamicTest.dynamicTest("partitions", () -> assertLoadsOnlyMatches(expansion));
    return Stream.concat(
        Stream.of(pruning),
        each(
            table.patterns(),
            glob -> {
              List<String> expected =
                  glob.except() == null
                      ? glob.matches()
                      : glob.except().getOrDefault(client, glob.matches());
              assertThat(expansion.of(FILES + glob.pattern()))
                  .containsExactlyInAnyOrderElementsOf(
                      expected.stream().map(FILES::concat).toList());
            }));
  }

  private void assertLoadsOnlyMatches(Expansion expansion) throws Exception {
    Partitions partitions = table.partitions();
    Path store = directory.resolve("partitions");
    for (String file : partitions.files()) {
      Files.createDirectories(store.resolve(file).getParent());
      Files.createFile(store.resolve(file));
    }
    admin.mount("/partitions", store.toUri().toString(), MountOptions.DEFAULT);

    assertThat(expansion.of("/partitions/" + partitions.pattern()))
        .containsExactlyInAnyOrderElementsOf(
            partitions.matches().stream().map("/partitions/"::concat).toList());
    // Each directory has one file, so this counts the directories that were listed in the store.
    assertThat(master.http("/v1/count?path=/partitions&skipSync"))
        .contains("\"files\":" + partitions.matches().size() + ",");
  }
}
