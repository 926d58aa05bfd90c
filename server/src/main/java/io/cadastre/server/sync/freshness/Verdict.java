package io.cadastre.server.sync.freshness;

import io.cadastre.server.sync.pool.MountAnswers;
import io.cadastre.server.transaction.access.Resolution;
import java.util.List;

/**
 * Whether a read is fresh, or which parts are due.
 *
 * @param due the syncs to run before the read is checked again; empty if it is fresh
 * @param loaded whether everything that the read shows was loaded once
 * @param staleReason why the result may be stale although nothing is due; empty if it is not
 * @param state of the read's own path; null if that is on no mount, or was synced by this call
 * @param covered what must still hold in the view that answers the read
 */
public record Verdict(
    List<Due> due, boolean loaded, String staleReason, PathState state, List<Coverage> covered) {
  /** The verdict on a path that is on no mount. */
  public static final Verdict FRESH = answer("", List.of());

  /** Why a part is due. */
  public enum Reason {
    UPLOAD,
    EVERY_ACCESS,
    /** By an invalidation, or by evidence. */
    OVERRIDDEN,
    EXPIRED,
    /** The load type asks for the missing entries. */
    LOAD
  }

  /** One part that is due: the path of the read, or a mount, policy or upload below it. */
  public record Due(Query query, Read read, Reason reason) {}

  /** What the check found at a path. A read reuses it in a view with the same state index. */
  public record PathState(long stateIndex, Read read, Marks.Covering covering) {
    /** Null if the path is below a file. */
    public Resolution target() {
      return read.target();
    }

    /** The cluster time of the comparison that covers the path; 0 if there is none. */
    public long comparedMillis() {
      return covering.comparedMillis();
    }

    /** The state index of the mark that covers the path. */
    public long markIndex() {
      return covering.index();
    }
  }

  /** The verdict after a sync, or after the caller has accepted a stale result. */
  public static Verdict answer(String staleReason, List<Coverage> covered) {
    return new Verdict(List.of(), true, staleReason, null, covered);
  }

  public boolean isFresh() {
    return due.isEmpty();
  }

  /** Combines the verdicts on the parts of one read. The first has the read's own path. */
  public static Verdict of(List<Verdict> parts) {
    return parts.size() == 1
        ? parts.get(0)
        : new Verdict(
            parts.stream().flatMap(part -> part.due.stream()).toList(),
            parts.stream().allMatch(Verdict::loaded),
            MountAnswers.named(parts.stream().map(Verdict::staleReason).toList()),
            parts.isEmpty() ? null : parts.get(0).state,
            parts.stream().flatMap(part -> part.covered.stream()).toList());
  }
}
