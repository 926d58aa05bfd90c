package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.NodeAnswer;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The choice of one master, by default the one that leads. */
public final class MasterOption {
  @Option(
      names = "--master",
      paramLabel = "NAME",
      description = "Name or HOST:PORT of the master. Default: the leader.")
  private String master;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  /**
   * Its client address, host:port. A master that is slow to say what it is gets the time of a call.
   *
   * @throws CliFailure UNAVAILABLE if there is no such master now
   * @throws io.cadastre.core.error.MetadataException if no leader is found within the time
   */
  public String address(MetadataClient client) {
    if (master != null && master.contains(":")) {
      return HostPort.parse(master).toString();
    }
    long end = System.nanoTime() + timeout().toNanos();
    while (true) {
      List<NodeAnswer> answers = client.admin().nodeInfos();
      Optional<String> found =
          answers.stream()
              .filter(answer -> answer.info().filter(this::isChosen).isPresent())
              .map(NodeAnswer::master)
              .findFirst();
      if (found.isPresent()) {
        return found.get();
      }
      if (System.nanoTime() - end >= 0 || (master != null && !isAnySilent(answers))) {
        throw new CliFailure(ExitCodes.UNAVAILABLE, nobody(answers));
      }
      if (master == null) {
        // Waits until one leads, whoever it is.
        client.admin().quorum();
      }
    }
  }

  private Duration timeout() {
    CliContext context = ((CliContext.Holder) command.root().userObject()).context();
    return ClientFactory.timeout(context, ((ClusterCommand) command.userObject()).address());
  }

  /** Whether one has let its time pass; one that refuses, or is something else, will not answer. */
  static boolean isAnySilent(List<NodeAnswer> answers) {
    return answers.stream()
        .anyMatch(answer ->
            answer
                .error()
                .filter(error -> error.code() == ErrorCode.DEADLINE_EXCEEDED)
                .isPresent());
  }

  private boolean isChosen(NodeInfo info) {
    return master == null ? info.getRole().equals("LEADER") : info.getNode().equals(master);
  }

  private String nobody(List<NodeAnswer> answers) {
    return (master == null ? "Cannot find the leader: " : "No master '" + master + "' answers: ")
        + describe(answers);
  }

  /** What each master said it is, or why it did not answer. */
  public static String describe(List<NodeAnswer> answers) {
    return answers.stream()
        .map(answer ->
            answer.master()
                + answer
                    .info()
                    .map(info -> " is " + info.getNode() + ", " + info.getRole())
                    .orElseGet(() ->
                        " does not answer (" + answer.error().orElseThrow().getMessage() + ")"))
        .collect(Collectors.joining("; "));
  }
}
