package io.cadastre.server.namespace.crosscluster;

import io.cadastre.journal.record.proto.Peer;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds places of other clusters that look like the same store by another name: one bucket by two
 * endpoints, one path on two hosts. What changes there would not be noticed. Stateless.
 */
final class Lookalikes {
  private static final int MAX_REPORTED = 5;

  /** Of a store that its mount gives a name. */
  private static final String NAMED = "name";

  private Lookalikes() {}

  static List<String> of(ClusterRegistry registry, StorePlace place) {
    List<String> found = new ArrayList<>();
    for (Peer peer : registry.others()) {
      for (StorePlace other : ClusterRegistry.places(peer.getEntry())) {
        if (found.size() < MAX_REPORTED && looksAlike(place, other)) {
          found.add(
              peer.getEntry().getName()
                  + " mounts "
                  + other
                  + "; if that is the same store, give it the same name in both clusters: `cadastre"
                  + " fs update-mount --option store.name=NAME`");
        }
      }
    }
    return found;
  }

  /**
   * The same kind of store and the same bucket, or the same path in it, but another realm; or one
   * has a name.
   */
  static boolean looksAlike(StorePlace one, StorePlace other) {
    if (one.realm().equals(other.realm())) {
      return false;
    }
    if (kind(one).equals(NAMED) || kind(other).equals(NAMED)) {
      return one.path().equals(other.path());
    }
    if (!kind(one).equals(kind(other))) {
      return false;
    }
    return kind(one).equals("s3")
        ? last(one).equals(last(other))
        : !one.path().isEmpty() && one.path().equals(other.path());
  }

  private static String kind(StorePlace place) {
    return place.realm().substring(0, Math.max(0, place.realm().indexOf(':')));
  }

  private static String last(StorePlace place) {
    return place.realm().substring(place.realm().lastIndexOf(':') + 1);
  }
}
