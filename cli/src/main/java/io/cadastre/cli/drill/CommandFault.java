package io.cadastre.cli.drill;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.format.TimeText;
import io.cadastre.cli.quorum.ClusterHealth;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.QuorumInfo;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The operator's shell commands fail the leader, and optionally bring it back. */
final class CommandFault implements Fault {
  /**
   * The command's output goes to standard error, so that {@code --json} stays valid. It ignores
   * Ctrl-C, which the terminal sends to the whole process group: half of "pause, sleep, resume"
   * would leave the master paused.
   */
  private static final String WRAPPER = "trap '' INT; exec >&2 </dev/null; eval \"$1\"";

  /** The shell's exit codes for a command that is not executable, and for one that is not found. */
  private static final Set<Integer> NOT_RUN = Set.of(126, 127);

  /** How much longer the fault's command may run after Ctrl-C. */
  private static final Duration INTERRUPTED_TIMEOUT = Duration.ofMinutes(1);

  private final CliContext context;
  private final MetadataClient client;
  private final String fault;
  private final Optional<String> recovery;
  private final Duration timeout;
  private final Map<String, String> variables = new HashMap<>();

  /** The last command that was started; null before the fault. */
  private Process process;

  private boolean recovering;

  /**
   * @param timeout of each command
   */
  CommandFault(
      CliContext context,
      MetadataClient client,
      String fault,
      Optional<String> recovery,
      Duration timeout) {
    this.context = context;
    this.client = client;
    this.fault = fault;
    this.recovery = recovery;
    this.timeout = timeout;
  }

  @Override
  public String describe(String leader) {
    return "fault on " + leader;
  }

  @Override
  public boolean stopsLeader() {
    return true;
  }

  @Override
  public Duration failoverTimeout() {
    return Duration.ofMinutes(1);
  }

  @Override
  public String inject(QuorumInfo quorum) throws InterruptedException {
    String address = ClusterHealth.leader(quorum).getClientAddress();
    int colon = address.lastIndexOf(':');
    variables.put("CADASTRE_LEADER", quorum.getLeader());
    variables.put("CADASTRE_LEADER_HOST", address.substring(0, colon).replaceAll("[\\[\\]]", ""));
    variables.put("CADASTRE_LEADER_PORT", address.substring(colon + 1));
    // Never 0, which `kill` takes for its own process group.
    variables.put(
        "CADASTRE_LEADER_PID",
        client.admin().nodeInfos().stream()
            .flatMap(answer -> answer.info().stream())
            .filter(info -> info.getNode().equals(quorum.getLeader()) && info.getPid() > 0)
            .map(info -> Long.toString(info.getPid()))
            .findFirst()
            .orElse(""));
    start(fault);
    int exit = await("--fault", timeout);
    if (NOT_RUN.contains(exit)) {
      throw new DrillEnded(
          Verdict.NO_FAILOVER,
          "The shell cannot find or execute a program of --fault (exit code " + exit + ").");
    }
    // `ssh HOST reboot` fails although it has worked.
    return exit == 0 ? "" : "The command of --fault exited with " + exit + ".";
  }

  @Override
  public void recover() throws InterruptedException {
    if (process == null) {
      return;
    }
    if (!recovering) {
      if (process.isAlive()) {
        await(
            "--fault", timeout.compareTo(INTERRUPTED_TIMEOUT) < 0 ? timeout : INTERRUPTED_TIMEOUT);
      }
      recovering = true;
      recovery.ifPresent(this::start);
    }
    if (recovery.isPresent()) {
      await("--recover", timeout);
    }
  }

  private void start(String command) {
    context.output().clearProgress();
    ProcessBuilder shell =
        new ProcessBuilder("/bin/sh", "-c", WRAPPER, "sh", command)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT);
    shell.environment().putAll(context.environment().variables());
    shell.environment().putAll(variables);
    try {
      process = shell.start();
    } catch (IOException e) {
      throw CliFailure.local("Cannot start /bin/sh: " + e.getMessage(), e);
    }
  }

  /** Returns the exit code of the last command, and kills it at the timeout. */
  private int await(String option, Duration limit) throws InterruptedException {
    if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
      context
          .output()
          .warn(
              "The command of "
                  + option
                  + " was killed after "
                  + TimeText.elapsed(limit.toMillis())
                  + ".");
    } else if (process.exitValue() != 0) {
      context
          .output()
          .warn("The command of " + option + " exited with " + process.exitValue() + ".");
    }
    return process.waitFor();
  }
}
