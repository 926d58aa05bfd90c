package io.cadastre.server.simulation.agent;

import io.cadastre.server.simulation.scheduler.Scheduler;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Builds the command line of a JVM that runs with the {@link Agent}. */
public final class SimulationJvm {
  /** The agent relies on internals of {@code Thread} and {@code CompletableFuture}. */
  public static final int JDK = 25;

  private static final List<String> OPTIONS =
      List.of(
          "-ea",
          "-Xmx768m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Xshare:off",
          // Sizes of pools must not depend on the host.
          "-XX:ActiveProcessorCount=2",
          // All identity hash codes are equal, so hash tables iterate in a repeatable order.
          "-XX:+UnlockExperimentalVMOptions",
          "-XX:hashCode=2",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "--add-opens=java.base/java.lang=ALL-UNNAMED");

  private SimulationJvm() {}

  /**
   * The command that runs a main class from this JVM's class path.
   *
   * @param directory receives the agent's jar
   */
  public static List<String> command(Path directory, Class<?> main) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OPTIONS);
    command.add("-javaagent:" + writeAgentJar(directory.resolve("agent.jar")));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return command;
  }

  /** The jar names the agent, and puts the scheduler's package on the boot class path. */
  private static Path writeAgentJar(Path jar) throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.putValue("Premain-Class", Agent.class.getName());
    attributes.putValue("Can-Retransform-Classes", "true");
    attributes.putValue("Boot-Class-Path", jar.getFileName().toString());
    String folder = Scheduler.class.getPackageName().replace('.', '/');
    Path location = testClasses();
    // Other modules get these classes as a jar.
    try (FileSystem packed =
            Files.isDirectory(location) ? null : FileSystems.newFileSystem(location);
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        Stream<Path> classes =
            Files.list(packed == null ? location.resolve(folder) : packed.getPath(folder))) {
      for (Path file : classes.toList()) {
        out.putNextEntry(new JarEntry(folder + "/" + file.getFileName()));
        Files.copy(file, out);
      }
    }
    return jar;
  }

  private static Path testClasses() throws IOException {
    try {
      return Path.of(Agent.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }
}
