package io.cadastre.server.cluster.quorum;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The hosts whose certificates count as those of masters at the client port: hosts of members, and
 * of masters that are being added. A new master needs a checkpoint before it becomes a member, and
 * only masters may borrow one. Thread-safe.
 */
public final class MasterHosts {
  /** `quorum add` asks again twice a second, so it also tells a new leader. */
  private static final Duration INVITED_FOR = Duration.ofMinutes(1);

  private static final int MAX_INVITED = 32;

  private final Supplier<Set<String>> ofMembers;
  private final Cache<String, Boolean> invited =
      Caffeine.newBuilder().maximumSize(MAX_INVITED).expireAfterWrite(INVITED_FOR).build();

  public MasterHosts(Supplier<Set<String>> ofMembers) {
    this.ofMembers = ofMembers;
  }

  /** A super-user wants the master on this host to become a member. */
  void invite(String host) {
    invited.put(host, true);
  }

  /** As of now. */
  public Set<String> all() {
    Set<String> hosts = new HashSet<>(ofMembers.get());
    hosts.addAll(invited.asMap().keySet());
    return hosts;
  }
}
