package io.cadastre.server.api.rpc;

import io.cadastre.core.api.BundleFile;
import io.cadastre.core.api.StatusMapper;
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
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.Right;
import io.cadastre.server.api.diagnostics.DiagnosticThreads;
import io.cadastre.server.api.diagnostics.Diagnostics;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link Diagnostics} over gRPC. Each request leaves the event loop immediately, for a thread that
 * no other work uses. A change of a log level and a read of a bundle file have an audit line.
 */
public final class DiagnosticsGrpcService
    extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(DiagnosticsGrpcService.class);
  private static final String LOG_LEVELS = "log-levels";
  private static final Consumer<String> NOT_AUDITED = result -> {};

  private final Diagnostics diagnostics;
  private final DiagnosticThreads threads;
  private final CallerResolver callers;
  private final AuditLog audit;

  public DiagnosticsGrpcService(
      Diagnostics diagnostics, DiagnosticThreads threads, CallerResolver callers, AuditLog audit) {
    this.diagnostics = diagnostics;
    this.threads = threads;
    this.callers = callers;
    this.audit = audit;
  }

  @Override
  public void getMembers(MembersRequest request, StreamObserver<KnownMembers> observer) {
    respond("members", observer, diagnostics::members, NOT_AUDITED);
  }

  @Override
  public void getSettings(SettingsRequest request, StreamObserver<MasterSettings> observer) {
    respond("settings", observer, diagnostics::settings, NOT_AUDITED);
  }

  @Override
  public void getLogLevels(LogLevelsRequest request, StreamObserver<LoggerLevels> observer) {
    respond(LOG_LEVELS, observer, diagnostics::logLevels, NOT_AUDITED);
  }

  @Override
  public void changeLogLevel(
      ChangeLogLevelRequest request, StreamObserver<ChangeLogLevelResult> observer) {
    Consumer<String> audited =
        request.getLevel().isEmpty()
            ? audited("reset_log_level", request.getLogger())
            : audited("set_log_level", request.getLogger() + "=" + request.getLevel());
    respond(
        LOG_LEVELS,
        observer,
        () -> diagnostics.changeLogLevel(request),
        request.getPreview() ? NOT_AUDITED : audited);
  }

  @Override
  public void readBundleFile(BundleFileRequest request, StreamObserver<BundleChunk> observer) {
    Consumer<String> audited = audited("debug_bundle", request.getName());
    BundleFileStream stream =
        new BundleFileStream((ServerCallStreamObserver<BundleChunk>) observer);
    try {
      BundleFile file = checked(request);
      Runnable transfer =
          () -> {
            diagnostics.read(file, request.getMaxBytes(), stream::line);
            stream.flush();
          };
      run(file.fileName(), observer, transfer, audited);
    } catch (MetadataException e) {
      fail(observer, e, audited);
    }
  }

  private BundleFile checked(BundleFileRequest request) {
    BundleFile file = BundleFile.named(request.getName());
    if (file == BundleFile.AUDIT_LOG) {
      // It names every path that any user has accessed.
      callers.check(Right.SUPERUSER, AuthInterceptor.current());
    }
    long bytes = request.getMaxBytes();
    if (file.isLog() && (bytes < 1 || bytes > BundleFile.MAX_LOG_BYTES)) {
      throw MetadataException.invalid(
          "max_bytes", "got " + bytes + "; expected 1 to " + BundleFile.MAX_LOG_BYTES);
    }
    return file;
  }

  /** Writes the audit line of the current call, given its result. */
  private Consumer<String> audited(String operation, String subject) {
    Caller caller = AuditLog.somebody(AuthInterceptor.current());
    long start = System.nanoTime();
    AtomicBoolean recorded = CountedCall.recorded();
    return result -> {
      recorded.set(true);
      audit.write(caller, operation, subject, result, System.nanoTime() - start);
    };
  }

  private <T> void respond(
      String kind, StreamObserver<T> observer, Supplier<T> response, Consumer<String> audited) {
    try {
      run(kind, observer, () -> observer.onNext(response.get()), audited);
    } catch (MetadataException e) {
      fail(observer, e, audited);
    }
  }

  private void run(
      String kind, StreamObserver<?> observer, Runnable work, Consumer<String> audited) {
    Context call = Context.current();
    threads.execute(
        kind,
        () -> {
          if (call.isCancelled()) {
            return;
          }
          try {
            work.run();
          } catch (RuntimeException e) {
            fail(observer, e, audited);
            return;
          }
          observer.onCompleted();
          audited.accept("OK");
        });
  }

  private static void fail(
      StreamObserver<?> observer, RuntimeException failure, Consumer<String> audited) {
    MetadataException error = MetadataExceptions.unwrap(failure);
    audited.accept(error.code().name());
    observer.onError(StatusMapper.toStatus(error));
    if (error.code() == ErrorCode.INTERNAL) {
      LOG.error("A diagnostic request failed", failure);
    }
  }
}
