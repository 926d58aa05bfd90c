package io.cadastre.server.quorum;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.version.Build;
import java.util.Map;

/**
 * Which format levels of the journal all members can read, and whether they run one version.
 * Thread-safe.
 */
public final class MemberFormats {
  private final MemberInfos members;
  private final int own;

  /**
   * @param own the newest level that this master reads
   */
  public MemberFormats(MemberInfos members, int own) {
    this.members = members;
    this.own = own;
  }

  /**
   * The newest level that all members can read, as each has just said; 0 if one of them does not
   * answer, is of a release that does not say, or of another cluster. Waits for the network.
   */
  public int common() {
    Map<String, NodeInfo> infos = members.ask();
    if (infos.size() < members.others()) {
      return 0;
    }
    return infos.values().stream().mapToInt(NodeInfo::getFormatLevel).reduce(own, Math::min);
  }

  /** Whether every member has just reported this master's version. Waits for the network. */
  public boolean haveOneVersion() {
    Map<String, NodeInfo> infos = members.ask();
    return infos.size() >= members.others()
        && infos.values().stream().allMatch(info -> info.getVersion().equals(Build.VERSION));
  }
}
