package io.cadastre.cli.drill;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.quorum.ClusterHealth;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The operator's shell commands fail the leader, and optionally bring it back. */
final class CommandFault implements Fault {
  private static final String NAME = "CADASTRE_LEADER";
  private static final String HOST = NAME + "_HOST";
  private static final String PORT = NAME + "_PORT";
  private static final String PID = NAME + "_PID";
  private static final List<String> VARIABLES = List.of(NAME, HOST, PORT, PID);
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(CADASTRE_LEAD\\w*)");

  /** What remains of a variable that the operator's own shell has replaced with nothing. */
  private static final Pattern MISSING_WORD = Pattern.compile("\\S  \\S| $|\\w[-=@]( |$)");

  /** The shell's exit codes for a command that is not executable, and for one that is not found. */
  private static final Set<Integer> NOT_RUN = Set.of(126, 127);

  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

  /** How much longer the fault's command may run after Ctrl-C. */
  private static final Duration INTERRUPTED_TIMEOUT = Duration.ofMinutes(1);

  private final CliContext context;
  private final String fault;
  private final Optional<String> recovery;
  private final Duration timeout;
  private final Map<String, String> variables = new HashMap<>();

  /** Each is null until it is started. */
  private ShellCommand failing;

  private ShellCommand recovering;

  /**
   * @param timeout of each command; only extends the default, so that a short limit for the
   *     failover does not kill the recovery
   */
  CommandFault(CliContext context, String fault, Optional<String> recovery, Duration timeout) {
    this.context = context;
    this.fault = fault;
    this.recovery = recovery;
    this.timeout = timeout.compareTo(COMMAND_TIMEOUT) > 0 ? timeout : COMMAND_TIMEOUT;
  }

  /** Finds mistakes in a command before the fault, because afterwards the leader is down. */
  static void check(CliContext context, String option, String command) throws InterruptedException {
    if (command.isBlank()) {
      throw CliFailure.usage(option + " is empty; pass a shell command, in single quotes");
    }
    ShellCommand.checkSyntax(option, command);
    for (Matcher used = VARIABLE.matcher(command); used.find(); ) {
      String name = used.group(1);
      if (!VARIABLES.contains(name)
          && !command.contains(name + "=")
          && context.environment().variable(name).isEmpty()) {
        throw CliFailure.usage(
            option + ": $" + name + " is not set; the drill sets " + String.join(", ", VARIABLES));
      }
    }
    if (!command.contains(NAME) && MISSING_WORD.matcher(command).find()) {
      context
          .output()
          .warn(
              option
                  + " seems to lack a word: '"
                  + command
                  + "'. If it had a variable, press Ctrl-C and put the command in single quotes.");
    }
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
  public String inject(QuorumInfo quorum, NodeInfo leader) throws InterruptedException {
    String address = ClusterHealth.leader(quorum).getClientAddress();
    int colon = address.lastIndexOf(':');
    variables.putAll(context.environment().variables());
    variables.put(NAME, quorum.getLeader());
    variables.put(HOST, address.substring(0, colon).replaceAll("[\\[\\]]", ""));
    variables.put(PORT, address.substring(colon + 1));
    // Never 0, which `kill` takes for its own process group.
    variables.put(PID, leader.getPid() > 0 ? Long.toString(leader.getPid()) : "");
    failing = start("--fault", fault);
    int exit = failing.await(timeout, context.output());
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
    if (failing == null) {
      return;
    }
    if (failing.isRunning()) {
      failing.await(INTERRUPTED_TIMEOUT, context.output());
    }
    if (recovery.isPresent()) {
      if (recovering == null) {
        recovering = start("--recover", recovery.get());
      }
      recovering.await(timeout, context.output());
    }
  }

  private ShellCommand start(String option, String command) {
    context.output().clearProgress();
    return new ShellCommand(option, command, variables, Redirect.INHERIT);
  }
}
