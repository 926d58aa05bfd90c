package io.cadastre.ufs.s3;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The child processes of one server. They run in one directory, which has their logs, and inherit
 * no environment variable. They end with {@link #close}, or when the JVM exits.
 */
final class ServerProcesses implements AutoCloseable {
  /** Only detects a hang. */
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final int LOG_TAIL_CHARS = 4_000;

  private final Path directory;
  private final Map<String, String> variables = new HashMap<>();
  private final Map<Process, Path> logs = new ConcurrentHashMap<>();
  private final Thread exitHook = new Thread(this::kill);

  ServerProcesses(Path directory) {
    this.directory = directory.toAbsolutePath();
    variables.put("HOME", this.directory.toString());
    Runtime.getRuntime().addShutdownHook(exitHook);
  }

  Path directory() {
    return directory;
  }

  /** Applies to the processes that start later. */
  void setVariables(Map<String, String> more) {
    variables.putAll(more);
  }

  /** Starts a program that runs until the server stops. */
  Process start(Path program, String... arguments) throws IOException {
    Files.createDirectories(directory);
    Path log = Files.createTempFile(directory, program.getFileName() + "-", ".log");
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().clear();
    builder.environment().putAll(variables);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    logs.put(process, log);
    return process;
  }

  /** Runs a program that must succeed, and returns its output. */
  String run(Path program, String... arguments) throws IOException {
    Process process = start(program, arguments);
    try {
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException(program + " failed" + logTails());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(program.toString());
    }
    return read(logs.remove(process));
  }

  /** Waits until a process accepts connections on a loopback port. */
  void awaitPort(int port) throws IOException {
    await().atMost(TIMEOUT).until(() -> !areAlive() || accepts(port));
    if (!areAlive()) {
      throw new IOException("A process has ended" + logTails());
    }
  }

  private static boolean accepts(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (ConnectException e) {
      return false;
    }
  }

  boolean areAlive() {
    return logs.keySet().stream().allMatch(Process::isAlive);
  }

  /** The end of each log, for an error message. */
  String logTails() throws IOException {
    StringBuilder tails = new StringBuilder();
    for (Path log : logs.values()) {
      String text = read(log);
      tails.append("\n").append(log.getFileName()).append(":\n");
      tails.append(text, Math.max(0, text.length() - LOG_TAIL_CHARS), text.length());
    }
    return tails.toString();
  }

  private static String read(Path log) throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
  }

  private void kill() {
    logs.keySet().forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Override
  public void close() {
    kill();
    Runtime.getRuntime().removeShutdownHook(exitHook);
  }
}
