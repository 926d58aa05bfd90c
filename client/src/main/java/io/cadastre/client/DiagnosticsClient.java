package io.cadastre.client;

import io.cadastre.core.api.proto.BundleChunk;
import io.cadastre.core.api.proto.BundleFileRequest;
import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.ChangeLogLevelResult;
import io.cadastre.core.api.proto.DiagnosticsServiceGrpc;
import io.cadastre.core.api.proto.KnownMembers;
import io.cadastre.core.api.proto.LogLevelsRequest;
import io.cadastre.core.api.proto.LoggerLevels;
import io.cadastre.core.api.proto.MasterSettings;
import io.cadastre.core.api.proto.MembersRequest;
import io.cadastre.core.api.proto.SettingsRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Inspects single masters, and needs no leader: {@link AdminClient#diagnostics}. A master is given
 * as host:port. Calls block, and are not retried. Thread-safe.
 */
public final class DiagnosticsClient {
  private static final int PREFETCHED_CHUNKS = 4;

  private final CallEngine engine;
  private final CallSettings settings;

  DiagnosticsClient(CallEngine engine, CallSettings settings) {
    this.engine = engine;
    this.settings = settings;
  }

  /** Returns the master's name, and the members that it knows. */
  public KnownMembers members(String master) {
    return call(
        master, DiagnosticsServiceGrpc.getGetMembersMethod(), MembersRequest.getDefaultInstance());
  }

  /** Returns the effective settings, with secrets redacted. */
  public MasterSettings settings(String master) {
    return call(
        master,
        DiagnosticsServiceGrpc.getGetSettingsMethod(),
        SettingsRequest.getDefaultInstance());
  }

  public LoggerLevels logLevels(String master) {
    return call(
        master,
        DiagnosticsServiceGrpc.getGetLogLevelsMethod(),
        LogLevelsRequest.getDefaultInstance());
  }

  /** Sets or resets the level of a logger, until the master restarts. */
  public ChangeLogLevelResult changeLogLevel(String master, ChangeLogLevelRequest request) {
    return call(master, DiagnosticsServiceGrpc.getChangeLogLevelMethod(), request);
  }

  /**
   * Copies one file of a debug bundle, in constant memory. The timeout applies to each chunk, not
   * to the whole file.
   *
   * @throws IOException if the output fails
   */
  public void readBundleFile(String master, BundleFileRequest request, OutputStream output)
      throws IOException {
    engine.refuseOnLoop();
    try (ServerStream<BundleFileRequest, BundleChunk> stream =
        new ServerStream<>(
            engine.master(master),
            DiagnosticsServiceGrpc.getReadBundleFileMethod(),
            request,
            PREFETCHED_CHUNKS)) {
      for (Optional<BundleChunk> chunk = stream.take(settings.timeout());
          chunk.isPresent();
          chunk = stream.take(settings.timeout())) {
        chunk.get().getData().writeTo(output);
      }
      if (!stream.ended()) {
        throw new MetadataException(
                ErrorCode.DEADLINE_EXCEEDED,
                "The master sent no data for " + settings.timeout().toMillis() + " ms")
            .with("master", master);
      }
    }
  }

  private <Q, T> T call(String master, MethodDescriptor<Q, T> method, Q request) {
    return new AdminCalls(engine, settings).at(engine.master(master), method, request);
  }
}
