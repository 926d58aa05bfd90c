package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.version.Build;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Which format levels of the journal all members can read, and whether they run one version.
 * Thread-safe.
 */
public final class MemberFormats {

  /**
   * What the members have just reported.
   *
   * @param level the newest that all support; 0 if one does not respond, or is of another cluster
   * @param uptimeMillis the shortest of all members
   * @param lacking the members that are not known to support this master's level
   */
  public record Support(int level, long uptimeMillis, List<String> lacking) {}

  private final MemberInfos members;
  private final int own;
  private final LongSupplier uptimeMillis;

  /**
   * @param own the newest level that this master reads
   * @param uptimeMillis of this master
   */
  public MemberFormats(MemberInfos members, int own, LongSupplier uptimeMillis) {
    this.members = members;
    this.own = own;
    this.uptimeMillis = uptimeMillis;
  }

  int own() {
    return own;
  }

  /** Queries the other members. Waits for the network. */
  public Support support() {
    return support(members.ask());
  }

  /** As above, but does not block. */
  CompletableFuture<Support> support(long timeoutMillis) {
    return members.ask(timeoutMillis).thenApply(this::support);
  }

  private Support support(Map<String, NodeInfo> infos) {
    int level = own;
    long uptime = uptimeMillis.getAsLong();
    List<String> lacking = new ArrayList<>();
    for (String name : members.others()) {
      NodeInfo info = infos.getOrDefault(name, NodeInfo.getDefaultInstance());
      level = Math.min(level, info.getFormatLevel());
      uptime = Math.min(uptime, info.getUptimeMillis());
      if (info.getFormatLevel() < own) {
        lacking.add(name);
      }
    }
    return new Support(level, uptime, lacking);
  }

  /** Whether every member has just reported this master's version. Waits for the network. */
  public boolean haveOneVersion() {
    Map<String, NodeInfo> infos = members.ask();
    return infos.size() >= members.others().size()
        && infos.values().stream().allMatch(info -> info.getVersion().equals(Build.VERSION));
  }
}
