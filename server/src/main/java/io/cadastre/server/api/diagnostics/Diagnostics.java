package io.cadastre.server.api.diagnostics;

import io.cadastre.core.api.BundleFile;
import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.ChangeLogLevelResult;
import io.cadastre.core.api.proto.KnownMembers;
import io.cadastre.core.api.proto.LoggerLevels;
import io.cadastre.core.api.proto.MasterSetting;
import io.cadastre.core.api.proto.MasterSettings;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.EffectiveSetting;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.QuorumJson;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.secret.Redactor;
import io.cadastre.daemon.logging.Logs;
import io.cadastre.server.api.call.AuditLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a master shows of itself during an incident, without secrets. Any method may block, so
 * callers use {@link DiagnosticThreads}. Thread-safe.
 */
public final class Diagnostics {
  /**
   * Reads the state of the running master.
   *
   * @param metrics in Prometheus' text format
   * @param mountOptions of all mounts
   */
  public record Sources(
      String version,
      Supplier<KnownMembers> members,
      Supplier<Report> report,
      Supplier<QuorumInfo> quorum,
      Supplier<String> metrics,
      Supplier<List<MountOption>> mountOptions) {}

  private final Configuration configuration;
  private final Sources sources;
  private final KnownSecrets secrets;

  public Diagnostics(Configuration configuration, Sources sources) {
    this.configuration = configuration;
    this.sources = sources;
    this.secrets = new KnownSecrets(configuration, sources.mountOptions());
  }

  public KnownMembers members() {
    return sources.members().get();
  }

  public MasterSettings settings() {
    MasterSettings.Builder settings = MasterSettings.newBuilder();
    for (EffectiveSetting setting :
        EffectiveSetting.allOf(configuration, secrets.inMemory()::redact)) {
      settings.addSettings(
          MasterSetting.newBuilder()
              .setKey(setting.key())
              .setValue(setting.value())
              .setNormalized(setting.normalized())
              .setSource(setting.source().name())
              .setOrigin(setting.origin())
              .setPerMaster(setting.perMaster()));
    }
    return settings.build();
  }

  public LoggerLevels logLevels() {
    return LogLevels.ofProcess().levels();
  }

  /**
   * @throws MetadataException INVALID_ARGUMENT; nothing has changed then
   */
  public ChangeLogLevelResult changeLogLevel(ChangeLogLevelRequest request) {
    return LogLevels.ofProcess().change(request);
  }

  /**
   * Delivers one file of a debug bundle, line by line.
   *
   * @param maxBytes for a log, how much to read from its end
   * @throws MetadataException if the file cannot be produced
   */
  public void read(BundleFile file, long maxBytes, Consumer<String> lines) {
    try {
      switch (file) {
        case THREADS -> text(ProcessFacts.threadDump(), lines);
        case PROCESS -> text(String.join("\n", ProcessFacts.lines(sources.version())), lines);
        case REPORT -> text(BundleFile.text(sources.report().get()), lines);
        case MEMBERS -> text(QuorumJson.of(sources.quorum().get()).toString(), lines);
        case METRICS -> text(sources.metrics().get(), lines);
        case SERVER_LOG -> log(LogTail.fileOf(""), maxBytes, lines);
        case AUDIT_LOG -> log(LogTail.fileOf(AuditLog.NAME), maxBytes, lines);
      }
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The master cannot read it: " + IoErrors.text(e), e);
    }
  }

  private void text(String text, Consumer<String> lines) {
    text.lines().map(secrets.inMemory()::redact).forEach(lines);
  }

  private void log(Path file, long maxBytes, Consumer<String> lines) throws IOException {
    Logs.flush();
    Redactor redactor = secrets.forLogs();
    LogTail.read(file, maxBytes, line -> lines.accept(redactor.redactLogLine(line)));
  }
}
