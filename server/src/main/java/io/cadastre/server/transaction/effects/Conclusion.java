package io.cadastre.server.transaction.effects;

import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the store's side of a change reports at its end. It holds facts, and no records.
 *
 * @param store the source of the statuses; null if there are none
 * @param statuses what the store says of the planned inodes, by their ids
 */
public record Conclusion(
    Ending ending,
    UnderFileSystem store,
    Map<Long, UfsStatus> statuses,
    List<Discovery> discoveries) {
  public Conclusion {
    statuses = Map.copyOf(statuses);
    discoveries = List.copyOf(discoveries);
  }

  public static Conclusion of(Ending ending) {
    return of(ending, null, Map.of());
  }

  public static Conclusion of(Ending ending, UnderFileSystem store, Map<Long, UfsStatus> statuses) {
    return new Conclusion(ending, store, statuses, List.of());
  }

  /** Adds what the change has found besides its own result. */
  public Conclusion and(Collection<Discovery> more) {
    return new Conclusion(
        ending, store, statuses, Stream.concat(discoveries.stream(), more.stream()).toList());
  }
}
