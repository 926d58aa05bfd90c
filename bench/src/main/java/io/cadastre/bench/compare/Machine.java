package io.cadastre.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Identifies the hardware and the code that a run measures. */
final class Machine {
  private static final double KIB_PER_GIB = 1 << 20;

  private Machine() {}

  /** The CPU model, cores, memory and JDK. */
  static String describe() throws IOException {
    String memory = field("/proc/meminfo", "MemTotal").orElseThrow();
    return String.format(
        Locale.ROOT,
        "%s, %d cores, %.0f GiB of memory, %s %s",
        field("/proc/cpuinfo", "model name").orElse(System.getProperty("os.arch")),
        Runtime.getRuntime().availableProcessors(),
        Long.parseLong(memory.replaceAll("\\D", "")) / KIB_PER_GIB,
        System.getProperty("java.vm.name"),
        System.getProperty("java.version"));
  }

  private static Optional<String> field(String file, String name) throws IOException {
    return Files.readAllLines(Path.of(file)).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(line.indexOf(':') + 1).trim())
        .findFirst();
  }

  /** The commit of a git checkout, followed by "-dirty" if a tracked file has changed. */
  static Optional<String> commit(Path checkout) throws IOException, InterruptedException {
    if (!Files.exists(checkout.resolve(".git"))) {
      return Optional.empty();
    }
    Process git =
        new ProcessBuilder("git", "describe", "--always", "--dirty", "--exclude=*")
            .directory(checkout.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String commit = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
    return git.waitFor() == 0 ? Optional.of(commit) : Optional.empty();
  }
}
