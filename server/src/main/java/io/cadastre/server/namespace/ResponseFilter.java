package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Removes {@link HiddenNames} from errors, stale reasons and the reports of loads and tasks. Every
 * response to a caller who is not a superuser passes through it. Thread-safe.
 */
final class ResponseFilter {
  private static final String WITHHELD = "(no details, because this master is stopping)";

  private final Supplier<AppliedView> views;
  private final PathResolver resolver;

  ResponseFilter(Supplier<AppliedView> views, PathResolver resolver) {
    this.resolver = resolver;
    this.views = views;
  }

  /** Filters the outcome of a call. A plain response that is ready costs nothing. */
  CompletableFuture<CallResponse.Builder> call(
      CallRequest request, Caller caller, CompletableFuture<CallResponse.Builder> outcome) {
    if (caller.superuser()
        || (outcome.isDone() && !outcome.isCompletedExceptionally() && isPlain(outcome.join()))) {
      return outcome;
    }
    CallSpec spec = CallSpecs.of(request);
    String subject = spec.subject(request);
    String destination = spec.destination(request);
    return outcome.handle((response, failure) -> {
      if (failure != null) {
        // Only the transaction may turn the failure of a change into a final refusal.
        throw request.hasOperationId()
            ? error(caller, subject, destination, failure)
            : readError(caller, subject, failure);
      }
      return isPlain(response) ? response : response(caller, subject, response);
    });
  }

  private static boolean isPlain(CallResponse.Builder response) {
    return response.getServed().getStaleReason().isEmpty()
        && !response.hasTasks()
        && !response.hasPolicies();
  }

  private CallResponse.Builder response(
      Caller caller, String subject, CallResponse.Builder response) {
    try (AppliedView view = views.get()) {
      if (response.hasTasks()) {
        tasks(view, caller, response.getTasksBuilder());
      } else if (response.hasPolicies()) {
        HiddenNames names = names(view, caller, subject.isEmpty() ? "/" : subject, null);
        response.setPolicies(
            response.getPolicies().toBuilder()
                .clearPolicies()
                .addAllPolicies(
                    response.getPolicies().getPoliciesList().stream()
                        .filter(policy -> !names.hides(policy.getPath()))
                        .toList()));
      }
      return response.setServed(served(view, caller, subject, response.getServed()));
    }
  }

  static ServedAt served(AppliedView view, Caller caller, String path, ServedAt served) {
    return caller.superuser() || served.getStaleReason().isEmpty()
        ? served
        : served.toBuilder()
            .setStaleReason(names(view, caller, path, null).filter(served.getStaleReason()))
            .build();
  }

  private static void tasks(AppliedView view, Caller caller, TaskList.Builder list) {
    for (LoadTask.Builder task : list.getTasksBuilderList()) {
      HiddenNames names = names(view, caller, task.getPath(), null);
      report(names, task.getProgressBuilder());
      if (task.hasError()) {
        task.getErrorBuilder().setMessage(names.filter(task.getError().getMessage()));
      }
    }
    for (RunningChange.Builder change : list.getChangesBuilderList()) {
      HiddenNames names = names(view, caller, change.getPath(), change.getDestination());
      change.setProgress(names.filter(change.getProgress()));
    }
  }

  /** Returns the filter for the reports of one load or comparison. */
  UnaryOperator<LoadMetadataProgress.Builder> reports(Caller caller, String path) {
    if (caller.superuser()) {
      return UnaryOperator.identity();
    }
    return report -> {
      try (AppliedView view = views.get()) {
        return report(names(view, caller, path, null), report);
      } catch (MetadataException stopping) {
        return report.clearFailures().clearRetryReason().clearCondition();
      }
    };
  }

  /** The failures in a closed directory become one failure of that directory for each code. */
  private static LoadMetadataProgress.Builder report(
      HiddenNames names, LoadMetadataProgress.Builder report) {
    List<SyncFailure> failures =
        report.getFailuresList().stream().map(one -> failure(names, one)).distinct().toList();
    return report
        .clearFailures()
        .addAllFailures(failures)
        .setRetryReason(names.filter(report.getRetryReason()))
        .setCondition(names.filter(report.getCondition()));
  }

  private static SyncFailure failure(HiddenNames names, SyncFailure failure) {
    String visible = names.visiblePart(failure.getPath());
    return failure.toBuilder()
        .setPath(visible)
        .setMessage(
            visible.equals(failure.getPath())
                ? names.filter(failure.getMessage())
                : "entries below this directory have failed, and you may not list it")
        .build();
  }

  MetadataException readError(Caller caller, String path, Throwable failure) {
    MetadataException error = MetadataExceptions.unwrap(failure);
    return error(caller, path, null, syncError(caller, paths(path, null), error));
  }

  /**
   * The error for a sync that has failed before the permission check. A caller who may not reach a
   * path is denied instead, because the failure would confirm that the store has such an entry.
   */
  MetadataException syncError(Caller caller, List<NamespacePath> paths, Throwable failure) {
    MetadataException error = MetadataExceptions.unwrap(failure);
    if (caller.superuser()
        || (error.code().fault() != ErrorCode.Fault.STORE
            && error.code() != ErrorCode.OUT_OF_SYNC)) {
      return error;
    }
    try (AppliedView view = views.get()) {
      paths.forEach(path -> resolver.resolveUnlessBelowFile(view, path, caller));
      return error;
    } catch (MetadataException denied) {
      return denied;
    }
  }

  /**
   * Filters an error's message and context, and keeps its code and advice.
   *
   * @param destination of a rename; otherwise null
   */
  private MetadataException error(
      Caller caller, String path, String destination, Throwable failure) {
    MetadataException error = MetadataExceptions.unwrap(failure);
    // These name only what the caller has sent or may list.
    if (caller.superuser()
        || error.code() == ErrorCode.NOT_FOUND
        || error.code() == ErrorCode.PERMISSION_DENIED) {
      return error;
    }
    try (AppliedView view = views.get()) {
      return filtered(error, names(view, caller, path, destination)::filter);
    } catch (MetadataException stopping) {
      return filtered(error, text -> text.contains("/") ? WITHHELD : text);
    }
  }

  private static MetadataException filtered(MetadataException error, UnaryOperator<String> filter) {
    MetadataException filtered =
        new MetadataException(error.code(), filter.apply(error.getMessage()), error.getCause())
            .withAdvice(error.advice());
    error.context().forEach((key, value) -> filtered.with(key, filter.apply(value)));
    return filtered.getMessage().equals(error.getMessage())
            && filtered.context().equals(error.context())
        ? error
        : filtered;
  }

  private static HiddenNames names(AppliedView view, Caller caller, String path, String other) {
    return new HiddenNames(view, caller, paths(path, other));
  }

  private static List<NamespacePath> paths(String path, String other) {
    List<NamespacePath> paths = new ArrayList<>();
    addIfPath(paths, path);
    addIfPath(paths, other);
    return paths;
  }

  /** The subject of a call can also be a task or a token, or invalid. */
  private static void addIfPath(List<NamespacePath> paths, String text) {
    try {
      if (text != null) {
        paths.add(NamespacePath.of(text));
      }
    } catch (MetadataException invalid) {
      // Nothing lies below it.
    }
  }
}
