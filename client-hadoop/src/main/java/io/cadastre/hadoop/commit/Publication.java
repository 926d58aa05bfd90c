package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.mapreduce.lib.output.FileOutputCommitter;

/**
 * Publishes the uploads of a job as ordinary writes do: the cluster checks and leases each path,
 * the store gets the object, and the cluster records it. All paths are checked before the first
 * object appears, so a refusal publishes nothing.
 */
final class Publication {
  private static final int MAX_BATCH_PATHS = 1_000;

  /** The masters accept 100 KB, including a few bytes for each path. */
  private static final int MAX_BATCH_BYTES = 90_000;

  /** A batch gives its files the mode that results from this umask. */
  private static final int BATCH_UMASK = 022;

  private final Cluster cluster;
  private final Uploader uploader;
  private final String output;
  private final FsPermission umask;

  /**
   * @param output the job's directory in the namespace
   */
  Publication(Cluster cluster, Uploader uploader, String output, FsPermission umask) {
    this.cluster = cluster;
    this.uploader = uploader;
    this.output = output;
    this.umask = umask;
  }

  private String pathOf(Upload upload) {
    return output + "/" + upload.name;
  }

  void publish(Manifest job) throws IOException {
    List<List<Upload>> batches = batches(job.uploads);
    if (umask.toShort() != BATCH_UMASK) {
      createParents(job);
    }
    for (List<Upload> batch : batches) {
      begin(batch);
    }
    for (List<Upload> batch : batches) {
      Parallel.each(batch, uploader::complete);
      record(batch);
    }
    mkdirs(job.directories);
  }

  /** The cluster would give the missing parents of an entry its own default mode. */
  private void createParents(Manifest job) throws IOException {
    List<String> names = new ArrayList<>(job.directories);
    job.uploads.forEach(upload -> names.add(upload.name));
    Map<Integer, Set<String>> byDepth = new TreeMap<>();
    for (String name : names) {
      int depth = 0;
      for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
        byDepth.computeIfAbsent(depth++, none -> new TreeSet<>()).add(name.substring(0, end));
      }
    }
    for (Set<String> level : byDepth.values()) {
      mkdirs(new ArrayList<>(level));
    }
  }

  private void mkdirs(List<String> names) throws IOException {
    FsPermission mode = FsCreateModes.applyUMask(FsPermission.getDirDefault(), umask);
    Parallel.each(
        names,
        name ->
            cluster.create(
                "mkdir", mode, "path", output + "/" + name, "parents", true, "forFiles", true));
  }

  /** Sorts the files, so that those of a batch share their lookups. */
  private List<List<Upload>> batches(List<Upload> uploads) throws IOException {
    uploads.sort(Comparator.comparing(upload -> upload.name));
    List<List<Upload>> batches = new ArrayList<>();
    int start = 0;
    int bytes = 0;
    for (int i = 0; i < uploads.size(); i++) {
      if (i > 0 && uploads.get(i).name.equals(uploads.get(i - 1).name)) {
        throw new IOException(
            "Two tasks have written " + pathOf(uploads.get(i)) + ", so one file would be lost");
      }
      int next = pathOf(uploads.get(i)).getBytes(StandardCharsets.UTF_8).length;
      if (i - start == MAX_BATCH_PATHS || bytes + next > MAX_BATCH_BYTES) {
        batches.add(uploads.subList(start, i));
        start = i;
        bytes = 0;
      }
      bytes += next;
    }
    if (start < uploads.size()) {
      batches.add(uploads.subList(start, uploads.size()));
    }
    return batches;
  }

  private FsPermission fileMode() {
    return FsCreateModes.applyUMask(FsPermission.getFileDefault(), umask);
  }

  private void begin(List<Upload> batch) throws IOException {
    Map<String, Object> begun = tryBatch("create", batch);
    if (begun != null) {
      checkPlace(batch, begun);
      return;
    }
    Parallel.each(
        batch,
        upload -> {
          String path = pathOf(upload);
          checkPlace(
              batch,
              cluster.verifyingConflict(
                  path,
                  () ->
                      cluster.create(
                          "create", fileMode(), "path", path, "parents", true, "overwrite", true)));
        });
  }

  private void record(List<Upload> batch) throws IOException {
    if (tryBatch("complete", batch) == null) {
      String mode = umask.toShort() == BATCH_UMASK ? null : Cluster.octal(fileMode());
      Parallel.each(
          batch,
          upload ->
              cluster.change("complete", "path", pathOf(upload), "overwrite", true, "mode", mode));
    }
  }

  /** Null if each file needs its own call, for its mode or for its own error. */
  private Map<String, Object> tryBatch(String route, List<Upload> batch) throws IOException {
    if (umask.toShort() != BATCH_UMASK) {
      return null;
    }
    try {
      return cluster.change(
          "batch/" + route, "paths", batch.stream().map(this::pathOf).collect(Collectors.toList()));
    } catch (Refusal e) {
      if (!e.isFinal()) {
        throw e;
      }
      return null;
    }
  }

  /** The response names the key of one of the files. */
  private void checkPlace(List<Upload> batch, Map<String, Object> begun) throws IOException {
    String uri = String.valueOf(begun.get("storeUri"));
    if (!Stores.isS3(uri)
        || batch.stream()
            .map(upload -> uploader.placeOf(upload.name))
            .noneMatch(Stores.path(uri)::equals)) {
      throw new IOException(
          "The tasks have uploaded to "
              + uploader.placeOf("")
              + ", but a mount at, above or below "
              + output
              + " now has another store");
    }
  }

  /** Ends the leases of an interrupted publication. The next read finds what it has published. */
  void endLeases(List<Upload> uploads) throws IOException {
    List<String> paths = uploads.stream().map(this::pathOf).collect(Collectors.toList());
    paths.add(output + "/" + FileOutputCommitter.SUCCEEDED_FILE_NAME);
    Parallel.each(
        paths,
        path -> {
          try {
            cluster.change("abort", "path", path);
          } catch (Refusal e) {
            // A path that the caller may not write has no lease of the job, or that expires.
            if (!e.isFinal()) {
              throw e;
            }
          }
        });
  }
}
