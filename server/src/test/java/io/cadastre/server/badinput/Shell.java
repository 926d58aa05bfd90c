package io.cadastre.server.badinput;

import io.cadastre.cli.Main;
import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Types commands in this JVM, with nobody at the terminal and a home directory of its own. */
public final class Shell {
  private final Path home;
  private final Map<String, String> variables = new HashMap<>();

  /**
   * @param masters $CADASTRE_MASTERS; empty if it is not set
   */
  public Shell(Path home, String masters) {
    this.home = home;
    if (!masters.isEmpty()) {
      variables.put("CADASTRE_MASTERS", masters);
    }
  }

  /** As above, with these settings ($CADASTRE_CONF). */
  public Shell(Path home, String masters, Path settings) {
    this(home, masters);
    variables.put("CADASTRE_CONF", settings.toString());
  }

  public Said run(String... arguments) {
    return run(new ByteArrayOutputStream(), arguments);
  }

  /** As above; another thread may read standard error meanwhile. */
  public Said run(ByteArrayOutputStream err, String... arguments) {
    return run(InputStream.nullInputStream(), err, arguments);
  }

  public Said runWithInput(String input, String... arguments) {
    return run(
        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
        new ByteArrayOutputStream(),
        arguments);
  }

  private Said run(InputStream input, ByteArrayOutputStream err, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int exit = run(input, new Output(out, err, false), arguments);
    return new Said(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** Returns the exit code of a command whose standard output has no reader. */
  public int runIntoClosedPipe(String... arguments) {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    Output output = new Output(closed, OutputStream.nullOutputStream(), false);
    return run(InputStream.nullInputStream(), output, arguments);
  }

  private int run(InputStream input, Output output, String... arguments) {
    CliEnvironment environment =
        new CliEnvironment(
            variables, home, Optional.empty(), "admin", input, false, output, ZoneOffset.UTC);
    return Main.run(environment, arguments);
  }

  /** Everything that a user can see of the namespace, change indexes included. */
  String state() {
    return run("fs", "ls", "-R", "--json", "--load-type", "NEVER", "/")
            .succeeds()
            .out()
            // A refused call may still have synced its path.
            .replaceAll("\"synced(Millis)?\":[^,}]+", "")
        + run("fs", "mount", "--json").succeeds().out()
        + run("path-conf", "list", "--json").succeeds().out();
  }
}
