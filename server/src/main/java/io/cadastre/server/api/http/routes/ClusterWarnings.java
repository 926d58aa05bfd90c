package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.json.Json;
import io.cadastre.core.time.TimeSource;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Collects the warnings of all members from their reports, as `cadastre health` does. Needs no
 * leader. Callers share one collection, so open web pages do not multiply the calls between
 * masters. Thread-safe.
 */
public final class ClusterWarnings {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String node;
  private final Supplier<Report> own;
  private final Supplier<List<String>> members;
  private final Function<String, CompletableFuture<Report>> reports;
  private final TimeSource time;
  private CompletableFuture<byte[]> latest;
  private long startNanos;

  /**
   * @param reports requests the report of another member; the future ends within a few seconds
   */
  public ClusterWarnings(
      String node,
      Supplier<Report> own,
      Supplier<List<String>> members,
      Function<String, CompletableFuture<Report>> reports,
      TimeSource time) {
    this.node = node;
    this.own = own;
    this.members = members;
    this.reports = reports;
    this.time = time;
  }

  /** The response, as JSON. Does not wait for other members, but must not run on an event loop. */
  synchronized CompletableFuture<byte[]> json() {
    long now = time.nanoTime();
    if (latest == null || (latest.isDone() && now - startNanos >= MAX_AGE_NANOS)) {
      latest = collect();
      startNanos = now;
    }
    return latest;
  }

  private CompletableFuture<byte[]> collect() {
    Map<String, CompletableFuture<Report>> all = new TreeMap<>();
    all.put(node, CompletableFuture.completedFuture(own.get()));
    members.get().forEach(name -> all.computeIfAbsent(name, reports));
    return CompletableFuture.allOf(all.values().toArray(CompletableFuture[]::new))
        .handle((unused, failure) -> merged(all).toLine());
  }

  private static Json merged(Map<String, CompletableFuture<Report>> reports) {
    Map<ReportLine, List<String>> masters = new LinkedHashMap<>();
    Map<String, String> unknown = new TreeMap<>();
    reports.forEach((name, report) -> {
      try {
        for (ReportLine line : report.join().getLinesList()) {
          if (line.getSection().equals("warnings")) {
            masters.computeIfAbsent(line, key -> new ArrayList<>()).add(name);
          }
        }
      } catch (CompletionException e) {
        unknown.put(name, MetadataExceptions.unwrap(e).getMessage());
      }
    });
    return Json.object()
        .putAll(
            "warnings",
            masters.entrySet(),
            warning ->
                Json.object()
                    .put("masters", warning.getValue())
                    .putIfPresent("code", warning.getKey().getCode())
                    .put("text", warning.getKey().getValue()))
        .put("unknown", unknown);
  }
}
