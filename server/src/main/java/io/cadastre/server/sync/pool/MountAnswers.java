package io.cadastre.server.sync.pool;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.List;

/** Combines the results of the mounts that one read shows. Stateless. */
public final class MountAnswers {
  private static final int MAX_NAMED = 3;

  private MountAnswers() {}

  /** One failure for all. A lost leadership explains all others. */
  public static MetadataException failure(List<MetadataException> failures) {
    MetadataException first = failures.get(0);
    String all = named(failures.stream().map(MetadataException::getMessage).toList());
    return failures.stream()
        .filter(failure -> failures.size() == 1 || failure.code() == ErrorCode.NOT_LEADER)
        .findFirst()
        .orElseGet(() -> new MetadataException(first.code(), all, first));
  }

  /** Joins the first few distinct reasons. Empty ones are left out. */
  public static String named(List<String> all) {
    List<String> reasons = all.stream().filter(reason -> !reason.isEmpty()).distinct().toList();
    String first = String.join("; ", reasons.subList(0, Math.min(MAX_NAMED, reasons.size())));
    return reasons.size() <= MAX_NAMED
        ? first
        : first + "; likewise for " + (reasons.size() - MAX_NAMED) + " more mounts";
  }
}
