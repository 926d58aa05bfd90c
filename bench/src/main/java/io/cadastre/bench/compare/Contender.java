package io.cadastre.bench.compare;

import io.cadastre.core.json.Json;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * How to start the {@link Trial} of one system.
 *
 * @param label names the system in progress messages
 * @param subject the name of its {@link Subject} class
 */
record Contender(String label, String subject, String classPath, List<String> jvmOptions) {
  /** The same for every system's client. */
  private static final List<String> CLIENT_JVM =
      List.of("-Xms512m", "-Xmx512m", "-XX:+UseParallelGC", "-XX:+AlwaysPreTouch");

  /** The build that this JVM runs. */
  static Contender thisBuild() {
    List<String> logging =
        Stream.of("cadastre.bench.log4j", "log4j2.configurationFile")
            .filter(key -> System.getProperty(key) != null)
            .map(key -> "-D" + key + "=" + System.getProperty(key))
            .toList();
    String classPath = System.getProperty("java.class.path");
    return new Contender("Cadastre", CadastreSubject.class.getName(), classPath, logging);
  }

  /** The build that this JVM runs, with TLS and a token. */
  static Contender withTls() {
    Contender plain = thisBuild();
    return new Contender("TLS", TlsSubject.class.getName(), plain.classPath, plain.jvmOptions);
  }

  /**
   * Another version of Cadastre, with its own masters, client and default JVM options.
   *
   * @param directory an installation, or a checkout that has built one
   * @throws IllegalArgumentException if it is neither
   */
  static Contender baseline(Path directory) throws IOException, InterruptedException {
    Path real = directory.toAbsolutePath().normalize();
    Path installation =
        installationIn(real)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "--baseline: "
                        + real
                        + " is neither an installation nor a built checkout."
                        + " Unpack a release there, or run `mvn -DskipTests package` in it."));
    return new Contender(
        Machine.commit(real).orElse(real.getFileName().toString()),
        CadastreSubject.class.getName(),
        withBench(installation.resolve("lib") + "/*"),
        List.of(
            "-Dcadastre.bench.log4j=" + installation.resolve("conf/log4j2.xml"),
            "-Dlog4j2.configurationFile=" + installation.resolve("conf/log4j2-cli.xml")));
  }

  private static Optional<Path> installationIn(Path directory) {
    File[] built = directory.resolve("dist/target/installation").toFile().listFiles();
    return (built == null ? Stream.of(directory) : Stream.of(built).map(File::toPath))
        .filter(candidate -> Files.exists(candidate.resolve("bin/cadastre")))
        .findFirst();
  }

  /**
   * A system that bench/peers adapts.
   *
   * @param build the output directory of its Maven profile
   */
  static Contender peer(String name, Path build) throws IOException {
    String libraries = Files.readString(build.resolve("class-path")).trim();
    return new Contender(
        name,
        "io.cadastre.bench.peers." + name + "Subject",
        withBench(build.resolve("classes") + File.pathSeparator + libraries),
        List.of());
  }

  private static String withBench(String classPath) {
    // Figure refers to core's Json. Core comes last, so that a baseline uses its own.
    return String.join(
        File.pathSeparator,
        origin(Trial.class),
        origin(Histogram.class),
        classPath,
        origin(Json.class));
  }

  private static String origin(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("Cannot locate " + type, e);
    }
  }

  boolean isCadastre() {
    return subject.equals(CadastreSubject.class.getName());
  }

  /** Runs the trial, which prints its progress. Returns nothing if it fails. */
  Optional<Results> run(Plan plan) throws IOException, InterruptedException {
    Path directory = Files.createDirectory(Path.of(plan.directory()));
    TrialFiles.write(directory, plan);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(CLIENT_JVM);
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath, Trial.class.getName(), subject, plan.directory()));
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0
        ? Optional.of(TrialFiles.read(directory, Results.class))
        : Optional.empty();
  }
}
