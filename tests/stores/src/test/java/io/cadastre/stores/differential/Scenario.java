package io.cadastre.stores.differential;

import java.util.List;
import java.util.Map;

/**
 * A transfer with everything around it.
 *
 * @param protections by the path in a {@link Snapshot}
 * @param loaded the directory that is listed before the call, so that the tree is partly loaded
 * @param step the number of reads, or of writes, that precede the disturbance
 */
record Scenario(
    Tree store,
    Tree disk,
    Map<String, Protection> protections,
    String loaded,
    Transfer transfer,
    List<Disturbance> disturbances,
    int step) {
  /** What an entry has besides its mode. */
  enum Protection {
    OTHER_GROUP,
    /** An ACL that admits one user and keeps the group out. */
    ADMITS_USER,
    /** An ACL that admits everybody but one user. */
    DENIES_USER,
    /** A default ACL that admits one user, set after the directory's entries were created. */
    DEFAULT_ACL;

    /** Numbers, which need no account. */
    static final String USER = "70001";

    static final String GROUP = "70002";

    String acl() {
      return switch (this) {
        case OTHER_GROUP -> "";
        case ADMITS_USER -> "user::rwx,user:" + USER + ":rwx,group::---,mask::rwx,other::---";
        case DENIES_USER -> "user::rwx,user:" + USER + ":---,group::r-x,mask::r-x,other::r-x";
        case DEFAULT_ACL ->
            "default:user::rwx,default:user:"
                + USER
                + ":rwx,default:group::r-x,default:mask::rwx,default:other::r-x";
      };
    }
  }

  enum Disturbance {
    /** Another program adds a file to the source after the listing, and before the call. */
    EARLIER_FILE,
    /** Another program adds a file beside the one that is being read. */
    NEW_FILE,
    /** Another program replaces the file that is being read. */
    NEW_VERSION,
    /** The mounts sync, as after an event or at the end of their interval. */
    SYNC,
    READ_ERROR,
    WRITE_ERROR,
    /** The mounts refuse all further changes, so that nothing can be cleaned up either. */
    READ_ONLY,
    /** An {@code Error}, which no handler of exceptions catches. */
    INTERRUPTION
  }
}
