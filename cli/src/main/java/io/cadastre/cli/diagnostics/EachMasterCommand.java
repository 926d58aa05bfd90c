package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.api.proto.KnownMembers;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.thread.Threads;
import io.cadastre.core.tls.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** A command for all masters, or for the one that {@code --master} names. */
abstract class EachMasterCommand extends ClusterCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Option(
      names = "--master",
      paramLabel = "NAME",
      description = "Name or HOST:PORT of one master. Default: all masters.")
  private String only;

  /** Runs the command on the masters that were found. */
  abstract ExitCodes run(MetadataClient client, MasterSurvey survey) throws Exception;

  @Override
  protected final Optional<Duration> defaultTimeout() {
    return Optional.of(TIMEOUT);
  }

  @Override
  protected final ExitCodes run(MetadataClient client) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool(Threads.numbered("survey"));
    try {
      MasterSurvey survey = new MasterSurvey(threads);
      if (only != null && only.contains(":")) {
        survey.findAt(onlyAddress(), master -> members(client, master));
      } else {
        List<String> addresses = address().masters().stream().map(HostPort::toString).toList();
        survey.find(addresses, only, master -> members(client, master));
      }
      return run(client, survey);
    } finally {
      threads.shutdownNow();
    }
  }

  private static KnownMembers members(MetadataClient client, String master) {
    try {
      return client.admin().diagnostics().members(master);
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.UNSUPPORTED) {
        throw new MetadataException(ErrorCode.UNAVAILABLE, AddressTrouble.RAFT_PORT.text());
      }
      throw e;
    }
  }

  private String onlyAddress() {
    try {
      return HostPort.parse(only).toString();
    } catch (IllegalArgumentException e) {
      throw CliFailure.usage("--master: got '" + only + "'; expected a name or HOST:PORT");
    }
  }

  /** Whether {@code --master} was given. */
  final boolean isForOneMaster() {
    return only != null;
  }

  /** Fails if no master has responded to every call so far. */
  final void requireAny(MasterSurvey survey) {
    if (survey.responding().isEmpty()) {
      throw noResult(survey.failed());
    }
  }

  /** The failure of a command for which all masters have failed. */
  final RuntimeException noResult(Map<Master, MetadataException> failed) {
    // A refusal is more informative than a master that is down.
    MetadataException decisive =
        failed.values().stream()
            .filter(error -> ExitCodes.of(error.code()) != ExitCodes.UNAVAILABLE)
            .findFirst()
            .orElseGet(() -> failed.values().iterator().next());
    if (decisive.code() == ErrorCode.INVALID_ARGUMENT) {
      return CliFailure.usage(decisive.getMessage());
    }
    return new MetadataException(
        decisive.code(),
        failed.entrySet().stream()
            .map(failure -> failure.getKey() + ": " + reason(failure.getValue()))
            .collect(Collectors.joining("\n", "No master returned a result:\n", "")));
  }

  /** Names the masters that gave no result, and returns PARTIAL if there are any. */
  final ExitCodes reportFailed(MasterSurvey survey) {
    output().flush();
    for (Map.Entry<Master, MetadataException> failure : survey.failed().entrySet()) {
      if (json()) {
        output().json(missing(failure.getKey(), failure.getValue()));
      } else {
        String text = "No result from " + failure.getKey() + ": " + reason(failure.getValue());
        output().note(ListingFormat.printable(text));
      }
    }
    return survey.failed().isEmpty() ? ExitCodes.OK : ExitCodes.PARTIAL;
  }

  final Json missing(Master master, MetadataException error) {
    return Json.object()
        .put("type", "missing")
        .put("master", master.name())
        .put("address", master.address())
        .put("code", error.code().name())
        .put("reason", reason(error));
  }

  /** Why a call to a master has failed. */
  final String reason(MetadataException error) {
    if (error.code() == ErrorCode.DEADLINE_EXCEEDED) {
      return "no response within "
          + TimeText.elapsed(timeoutOr(TIMEOUT).toMillis())
          + " (--timeout)";
    }
    return AddressTrouble.of(error, TlsFiles.of(address().configuration()).isPresent())
        .map(AddressTrouble::text)
        .orElse(error.getMessage());
  }
}
