package io.cadastre.server.namespace;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.ufs.spi.UfsException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Asks the stores which files a writer has open, for readers that must not take a partial file. The
 * namespace does not hold that, because no listing shows it. Runs on the leader; thread-safe.
 */
final class OpenFiles {
  /** Each call takes a thread. */
  private static final int MAX_RUNNING = 16;

  private final LeadershipSource leaderships;
  private final NamespaceReads reads;
  private final PathResolver resolver;
  private final MountedFileSystems stores;
  private final Semaphore slots = new Semaphore(MAX_RUNNING);

  OpenFiles(
      LeadershipSource leaderships,
      NamespaceReads reads,
      PathResolver resolver,
      MountedFileSystems stores) {
    this.leaderships = leaderships;
    this.reads = reads;
    this.resolver = resolver;
    this.stores = stores;
  }

  CompletableFuture<CallResponse.Builder> find(NamespaceReads.Call call) {
    List<String> paths = call.request().getOpenFiles().getPathsList();
    if (paths.isEmpty() || paths.size() > FrameLimits.MAX_BATCH_PATHS) {
      throw MetadataException.invalid(
          "paths", "expected 1 to " + FrameLimits.MAX_BATCH_PATHS + " paths, got " + paths.size());
    }
    leaderships.require();
    Map<String, MountResolution> files = new LinkedHashMap<>();
    return reads
        .read(
            NamespaceReads.ofState(call),
            (view, pass) -> {
              for (String path : paths) {
                onMount(view, NamespacePath.of(path), call.caller())
                    .ifPresent(file -> files.put(path, file));
              }
              return CallResponse.newBuilder();
            })
        .thenCompose(
            response -> ask(files, call.deadlineNanos()).thenApply(response::setOpenFiles));
  }

  /** Empty unless the path is a file on a mount that the caller may look up. */
  private Optional<MountResolution> onMount(AppliedView view, NamespacePath path, Caller caller) {
    try {
      return resolver
          .resolveUnlessBelowFile(view, path, caller)
          .filter(found -> found.exists() && !found.isDirectory())
          .flatMap(found -> view.mounts().resolve(path));
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private CompletableFuture<FilePaths> ask(Map<String, MountResolution> files, long deadlineNanos) {
    if (!slots.tryAcquire()) {
      throw new MetadataException(
          ErrorCode.BUSY, MAX_RUNNING + " searches for open files are running; try again");
    }
    return CompletableFuture.supplyAsync(
            () ->
                FilePaths.newBuilder()
                    .addAllPaths(
                        files.keySet().stream()
                            .filter(path -> isOpen(files.get(path), deadlineNanos))
                            .toList())
                    .build(),
            task -> Threads.daemon("open-files", task).start())
        .whenComplete((open, failure) -> slots.release());
  }

  private boolean isOpen(MountResolution file, long deadlineNanos) {
    try {
      return stores
          .of(file.mount())
          .store()
          .isOpenForWriting(file.relativePath(), stores.deadline(deadlineNanos));
    } catch (UfsException e) {
      throw new MetadataException(
          ErrorCode.STORE_UNAVAILABLE, "The store cannot be read: " + e.getMessage(), e);
    }
  }
}
