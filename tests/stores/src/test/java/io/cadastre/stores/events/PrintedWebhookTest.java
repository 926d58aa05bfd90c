package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MountOptions;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.RealStoreFixture;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;
import software.amazon.awssdk.services.s3.model.TopicConfiguration;

/**
 * Runs a webhook's printed commands and those of the manual in a shell, on MinIO or Ceph. The suite
 * "webhook" of scripts/lib/test-stores installs mc or aws, and names it in {@link #CLIENT}.
 */
@EnabledIfSystemProperty(named = PrintedWebhookTest.CLIENT, matches = ".+")
class PrintedWebhookTest {
  static final String CLIENT = "cadastre.webhook.client";

  private static final Path MANUAL = Path.of("../../docs/stores/events.md");
  private static final String FIRST = "first-secret-0123456789";
  private static final String SECOND = "second-secret-0123456789";
  private static final String OLD_NAME = "cadastre3";

  @TempDir Path directory;
  private RealS3 kind;
  private RealStoreFixture store;
  private Path secrets;
  private int written;

  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void twoClustersGetEventsAfterARemovalAndARotation(RealS3 selected) throws Exception {
    Assumptions.assumeTrue(selected != RealS3.SEAWEEDFS, "SeaweedFS has no bucket notifications");
    kind = selected;
    secrets = Files.writeString(directory.resolve("secret"), FIRST);
    Path data = directory.resolve("store");
    try (RealStoreFixture started = new RealStoreFixture(data, kind.start(data), "lake");
        TestMaster production = TestMaster.in(directory.resolve("production")).withHttp().start();
        TestMaster staging = TestMaster.in(directory.resolve("staging")).withHttp().start()) {
      store = started;
      store.write("old", 1);
      for (TestMaster master : List.of(production, staging)) {
        master
            .client()
            .mount("/lake", store.uri(), MountOptions.DEFAULT.withProperties(store.options()));
      }
      String printed = printedCommands(production);
      run(printed.replace(name(printed), OLD_NAME), FIRST);
      run(printedCommands(staging), FIRST);
      assertThat(notifications()).as("another cluster's old target stays").hasSize(2);
      run(printed, FIRST);
      assertThat(notifications()).hasSize(3);
      run(commands(section("Remove a webhook")), FIRST);
      assertThat(notifications()).hasSize(2).noneMatch(one -> one.matches(".*cadastre3\\b.*"));
      assertEventReaches(production, staging);

      Files.writeString(secrets, FIRST + "\n" + SECOND + "\n");
      run(printedCommands(production), SECOND);
      run(printedCommands(staging), SECOND);
      Files.writeString(secrets, SECOND);
      assertThat(notifications()).hasSize(2);
      assertEventReaches(production, staging);
    }
  }

  private static String section(String title) throws Exception {
    String page = Files.readString(MANUAL);
    int start = page.indexOf("\n## " + title + "\n");
    return page.substring(start, page.indexOf("\n## ", start + 1));
  }

  /** Runs the command of the manual's rotation, which also adds a missing webhook. */
  private String printedCommands(TestMaster master) throws Exception {
    Matcher command = Pattern.compile(" {7}cadastre (.*)").matcher(section("Rotate the secret"));
    assertThat(command.find()).isTrue();
    String[] words =
        command.group(1).replace("/etc/cadastre/lake-events", secrets.toString()).split(" ");
    return commands(new Shell(directory, master.address()).run(words).succeeds().err());
  }

  /** The first indented lines after the words that introduce this store. */
  private String commands(String text) {
    return text.substring(text.indexOf(kind == RealS3.MINIO ? "For MinIO" : "For Ceph"))
        .lines()
        .dropWhile(line -> !line.startsWith("  "))
        .takeWhile(line -> line.startsWith("  "))
        .collect(Collectors.joining("\n"))
        .replace("/var/lib/minio/events", directory.resolve("events").toString());
  }

  private static String name(String commands) {
    Matcher name = Pattern.compile("cadastre\\d+_\\w+").matcher(commands);
    assertThat(name.find()).as(commands).isTrue();
    return name.group();
  }

  private void run(String commands, String secret) throws Exception {
    Path log = directory.resolve("commands.log");
    ProcessBuilder shell = new ProcessBuilder("bash", "-exc", commands);
    String endpoint = store.server().endpoint().toString();
    String key = S3Server.KEY_ID + ":" + S3Server.SECRET;
    Map<String, String> variables = shell.environment();
    variables.clear();
    variables.put("PATH", Path.of(System.getProperty(CLIENT)).getParent() + ":/usr/bin:/bin");
    variables.put("HOME", directory.toString());
    variables.put("MC_HOST_ALIAS", endpoint.replace("://", "://" + key + "@"));
    variables.put("MC_UPDATE", "off");
    variables.put("AWS_ACCESS_KEY_ID", S3Server.KEY_ID);
    variables.put("AWS_SECRET_ACCESS_KEY", S3Server.SECRET);
    variables.put("AWS_DEFAULT_REGION", "default");
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("RGW", endpoint);
    variables.put("SECRET", secret);
    variables.put("NAME", OLD_NAME);
    variables.put("PREFIX", BucketFixture.PREFIX);
    variables.put("TOPIC", "arn:aws:sns:default::" + OLD_NAME);
    int exit = shell.redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();
    assertThat(exit).as(Files.readString(log)).isZero();
  }

  private List<String> notifications() {
    var all = store.server().client().getBucketNotificationConfiguration(get -> get.bucket("lake"));
    return Stream.concat(
            all.queueConfigurations().stream().map(QueueConfiguration::queueArn),
            all.topicConfigurations().stream().map(TopicConfiguration::id))
        .toList();
  }

  private void assertEventReaches(TestMaster... masters) {
    List<Long> before = Stream.of(masters).map(PrintedWebhookTest::changes).toList();
    store.write("new-" + ++written, 1);
    for (int i = 0; i < masters.length; i++) {
      TestMaster master = masters[i];
      long known = before.get(i);
      await().until(() -> changes(master) > known);
    }
  }

  private static long changes(TestMaster master) {
    return master.client().listMounts().value().getMounts(0).getEvents().getChanges();
  }
}
