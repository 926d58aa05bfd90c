package io.cadastre.cli.local;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.PropertiesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The process of a master or of the gateway. The id in its pid file is trusted only if that process
 * has the argument in its command line.
 */
record MasterProcess(Path pidFile, String argument) {
  MasterProcess(MasterDirectory directory) {
    this(directory.pidFile(), mark(directory));
  }

  /** The JVM argument that marks the process of a master directory. */
  static String mark(MasterDirectory directory) {
    return "-Dcadastre.local.master=" + directory.path();
  }

  /** Remembers a process that was just started. */
  void remember(long pid) {
    PropertiesFile.writeText(pidFile, pid + "\n");
  }

  /** The process, if it is alive (paused or not). */
  OptionalLong pid() {
    OptionalLong pid = recorded();
    return pid.isPresent() && stateOf(pid.getAsLong()) != ProcessTable.State.GONE
        ? pid
        : OptionalLong.empty();
  }

  ProcessTable.State state() {
    OptionalLong pid = recorded();
    return pid.isPresent() ? stateOf(pid.getAsLong()) : ProcessTable.State.GONE;
  }

  /** Signals it if it is alive; returns whether it was. */
  boolean signal(Signal signal) {
    OptionalLong pid = pid();
    pid.ifPresent(number -> ProcessTable.signal(number, signal.name()));
    return pid.isPresent();
  }

  private ProcessTable.State stateOf(long pid) {
    return ProcessTable.state(pid, argument);
  }

  private OptionalLong recorded() {
    try {
      return OptionalLong.of(Long.parseLong(Files.readString(pidFile).strip()));
    } catch (NoSuchFileException e) {
      return OptionalLong.empty();
    } catch (NumberFormatException | IOException e) {
      throw CliFailure.local("Cannot read the process id in " + pidFile + ": " + e.getMessage(), e);
    }
  }
}
