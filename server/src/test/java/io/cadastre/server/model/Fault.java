package io.cadastre.server.model;

/**
 * What is done to the cluster beside the operations.
 *
 * @param member which one, 0 to 2; counted from the leader where the kind says so
 * @param delayMicros between the start of the step and the fault
 * @param millis how long it lasts, if it ends by itself
 */
record Fault(Kind kind, int member, int delayMicros, int millis) {
  enum Kind {
    /** Leadership is transferred to a member. */
    TRANSFER,
    /** The leader steps down. */
    STEP_DOWN,
    /** The leader is killed, and restarted some steps later. */
    KILL_LEADER,
    /** A follower is killed, and restarted some steps later. */
    KILL_FOLLOWER,
    /** Members that are down are started. */
    RESTART,
    /** All members are killed and restarted. */
    KILL_ALL,
    /** A member restarts without its inode store, and replays the whole log. */
    REPLAY,
    /** A member takes a snapshot. */
    SNAPSHOT,
    /** An entry that was planned in an earlier term enters the log now. */
    LATE_ENTRY,
    /** The leader's process is paused. */
    PAUSE_LEADER,
    /** A member's process is paused. */
    PAUSE,
    /** The leader commits entries but does not apply them, as in a write stall of RocksDB. */
    STALL_APPLY,
    /** The leader is cut off from the other members; clients still reach it. */
    ISOLATE_LEADER,
    /** A member is cut off from the other members and from the client that runs the steps. */
    ISOLATE,
    /** The leader's messages to one follower are blocked, but not the replies. */
    CUT_ONE_WAY,
    /** Messages are slow, and many Raft messages are lost. */
    BAD_NETWORK,
    /** All connections are reset, repeatedly. */
    RESETS,
    /** Some store requests fail. */
    STORE_ERRORS,
    /** Some store changes lose their response. */
    LOST_STORE_ANSWERS,
    /** Some store changes are made after their deadline, mostly after a change of the leader. */
    LATE_STORE_ANSWERS
  }
}
