package io.cadastre.cli.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PropertiesFile;
import io.cadastre.cli.gateway.GatewayKeyCommand;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.config.FileText;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.file.PrivateDirectory;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.core.token.GatewayKey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The S3 gateway of a local cluster. Its settings, key file and logs are in {@code gateway/}. */
final class LocalGateway {
  /** Above the ports of five masters. */
  private static final int PORT_OFFSET = 20;

  private static final long POLL_MILLIS = 50;
  private static final int MAX_KEY_FILE_BYTES = 8 << 20;

  /** What a gateway logs when it is ready. */
  private static final String READY = "Connected to the cluster";

  private static final String INSTRUCTIONS =
      """

      For the aws cli:
        aws configure set --profile cadastre endpoint_url %1$s
        aws configure set --profile cadastre aws_access_key_id %2$s
        aws configure set --profile cadastre aws_secret_access_key %3$s
        aws --profile cadastre s3 ls

      For a Trino catalog:
        fs.s3.enabled=true
        s3.endpoint=%1$s
        s3.region=us-east-1
        s3.path-style-access=true
        s3.aws-access-key=%2$s
        s3.aws-secret-key=%4$s

      The gateway serves mounted buckets: cadastre fs mount --writable /lake s3://BUCKET/
      """;

  private final LocalDirectory cluster;
  private final MasterDirectory directory;
  private final MasterProcess process;
  private final Path configFile;

  LocalGateway(LocalDirectory cluster) {
    this.cluster = cluster;
    directory = cluster.master("gateway");
    configFile = directory.path().resolve("gateway.properties");
    process = new MasterProcess(directory.path().resolve("gateway.pid"), mark());
  }

  /** Removes the gateway's settings from all settings, and returns them after a check. */
  static Map<String, String> takeSettings(Map<String, String> all) {
    Map<String, String> own = new LinkedHashMap<>(all);
    own.keySet().removeIf(name -> !name.startsWith("cadastre.gateway."));
    all.keySet().removeAll(own.keySet());
    ConfigurationLoader.load(ConfigScope.CLIENT, own);
    return own;
  }

  /** The settings of the last start. */
  Map<String, String> savedSettings() {
    return Files.exists(configFile) ? PropertiesFile.read(configFile) : Map.of();
  }

  /** Starts the gateway and waits until it is ready. Restarts it if its settings have changed. */
  void start(
      CliEnvironment environment, LocalState state, Map<String, String> chosen, Duration timeout)
      throws InterruptedException {
    Map<String, String> settings = defaults(state);
    settings.putAll(chosen);
    if (settings.equals(savedSettings()) && process.pid().isPresent()) {
      return;
    }
    stop(timeout);
    PropertiesFile.write(
        configFile, "`cadastre local start --gateway` writes its -D settings here.", settings);
    if (!Files.exists(keyFile())) {
      GatewayKeyCommand.append(
          keyFile(),
          GatewayKey.generate(
              environment.user(),
              List.of(),
              List.of(GatewayKey.Grant.parse(GatewayKey.Level.RW, "*"))));
    }
    try {
      awaitReady(launch(environment), timeout);
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot start the gateway", e);
    }
  }

  private Map<String, String> defaults(LocalState state) {
    Map<String, String> settings =
        new TreeMap<>(
            Files.exists(cluster.clientFile())
                ? PropertiesFile.read(cluster.clientFile())
                : Map.of());
    settings.put(ConfigKeys.CLUSTER_MEMBERS.name(), state.members().toString());
    settings.put(
        ConfigKeys.GATEWAY_PORT.name(),
        Integer.toString(state.members().all().get(0).raftPort() + PORT_OFFSET));
    settings.put(
        ConfigKeys.GATEWAY_KEYS_FILE.name(), LocalSetup.literal(directory.path().resolve("keys")));
    return settings;
  }

  /** Runs the start script, which knows a gateway's class path and JVM options. */
  private Process launch(CliEnvironment environment) throws IOException {
    MasterLauncher launcher = MasterLauncher.ofThisProcess(environment);
    Path library = Path.of(launcher.classPath().split(File.pathSeparator, 2)[0]).toAbsolutePath();
    List<String> command = new ArrayList<>();
    launcher.findProgram("setsid").ifPresent(program -> command.add(program.toString()));
    command.addAll(
        List.of(
            library.getParent().resolveSibling("bin/cadastre").toString(),
            "gateway",
            "start",
            mark()));
    PrivateDirectory.create(directory.logs());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(new File("/dev/null"))
            .redirectOutput(directory.outFile().toFile())
            .redirectErrorStream(true);
    builder.environment().put("CADASTRE_LOGS_DIR", directory.logs().toString());
    builder.environment().remove("CADASTRE_MASTERS");
    Process started = builder.start();
    process.remember(started.pid());
    return started;
  }

  /** The argument that identifies the process. */
  private String mark() {
    return "--conf=" + configFile;
  }

  private void awaitReady(Process started, Duration timeout)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!Files.readString(directory.outFile(), ISO_8859_1).contains(READY)) {
      if (started.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
        started.destroyForcibly();
        throw new CliFailure(
            ExitCodes.UNAVAILABLE,
            "The masters are running, but the gateway did not start with "
                + configFile
                + ":\n"
                + String.join("\n", directory.lastLines(10)));
      }
    }
  }

  /** Returns whether the gateway was running. */
  boolean stop(Duration timeout) throws InterruptedException {
    boolean running = process.signal(Signal.TERM);
    if (!awaitGone(timeout) && process.signal(Signal.KILL) && !awaitGone(timeout)) {
      throw CliFailure.local("The gateway is still running after SIGKILL", null);
    }
    return running;
  }

  private boolean awaitGone(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (process.pid().isPresent() && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_MILLIS);
    }
    return process.pid().isEmpty();
  }

  /** The gateway's URL, if it is running. */
  Optional<String> runningAt() {
    return process.pid().isPresent() ? Optional.of(url()) : Optional.empty();
  }

  private String url() {
    Configuration configuration = configuration();
    return (configuration.get(ConfigKeys.GATEWAY_TLS_CERTIFICATE).isPresent()
            ? "https://"
            : "http://")
        + new HostPort(
            configuration.get(ConfigKeys.GATEWAY_BIND_ADDRESS),
            configuration.get(ConfigKeys.GATEWAY_PORT));
  }

  /** The lines to paste. They use a profile, because masters would inherit exported variables. */
  List<String> instructions() {
    return firstKey()
        .map(key ->
            String.format(
                Locale.ROOT,
                INSTRUCTIONS,
                url(),
                key.id(),
                ShellWords.quote(key.secret()),
                key.secret()))
        .orElse("Add a key: cadastre gateway key --rw '*' --file " + ShellWords.quote(keyFile()))
        .lines()
        .toList();
  }

  private Optional<GatewayKey> firstKey() {
    try {
      return FileText.read(keyFile(), MAX_KEY_FILE_BYTES)
          .lines()
          .flatMap(line -> GatewayKey.parse(line).stream())
          .findFirst();
    } catch (IOException | IllegalArgumentException e) {
      throw CliFailure.local("Cannot read " + keyFile() + ": " + e.getMessage(), e);
    }
  }

  private Path keyFile() {
    return configuration()
        .get(ConfigKeys.GATEWAY_KEYS_FILE)
        .orElseThrow(() -> CliFailure.usage(ConfigKeys.GATEWAY_KEYS_FILE + " must not be empty"));
  }

  private Configuration configuration() {
    return ConfigurationLoader.load(ConfigScope.CLIENT, configFile, Map.of());
  }
}
