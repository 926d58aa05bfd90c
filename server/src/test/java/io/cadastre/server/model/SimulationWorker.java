package io.cadastre.server.model;

import io.cadastre.journal.store.NativeLibrary;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The main class of a JVM with the simulation's agent. It reads one {@link SimulationProcess.Job}
 * per line, simulates it, and prints one {@link SimulationProcess.Report} per line.
 */
public final class SimulationWorker {
  private static final int DELETE_PASSES = 10;

  private SimulationWorker() {}

  /** The arguments are a temporary directory and the directory for the histories of failures. */
  public static void main(String[] arguments) throws IOException {
    Path temporary = Path.of(arguments[0]);
    Path histories = Path.of(arguments[1]);
    // A signal, or the end of the parent, ends this JVM without a call of SimulationProcess.close.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteWhileInUse(temporary)));
    // Loading RocksDB waits for a child process, which a simulated thread cannot do.
    NativeLibrary.load(temporary.resolve("native"));
    BufferedReader jobs =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = jobs.readLine(); line != null; line = jobs.readLine()) {
      SimulationProcess.Job job = SimulationProcess.Job.parse(line);
      Path storage = Files.createDirectory(temporary.resolve("storage"));
      SeedResult result = SeedResult.simulate(job, storage);
      Directories.delete(storage);
      if (result.failure().isPresent() || job.savesHistory()) {
        save(job, result, histories);
      }
      System.out.println(SimulationProcess.Report.of(result).format());
    }
  }

  /** A run may still be creating files, so one pass can fail. */
  private static void deleteWhileInUse(Path directory) {
    for (int pass = 0; pass < DELETE_PASSES && Files.exists(directory); pass++) {
      try {
        Directories.delete(directory);
      } catch (UncheckedIOException changed) {
        // The next pass sees the new files.
      }
    }
  }

  private static void save(SimulationProcess.Job job, SeedResult result, Path histories)
      throws IOException {
    List<String> text = new ArrayList<>();
    text.add("Repeat with: " + job.command());
    text.addAll(result.history().get());
    result.failure().ifPresent(failure -> text.add(stackTrace(failure)));
    Files.write(Files.createDirectories(histories).resolve(job.historyFile()), text);
  }

  private static String stackTrace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString();
  }
}
