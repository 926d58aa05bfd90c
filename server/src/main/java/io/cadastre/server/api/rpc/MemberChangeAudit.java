package io.cadastre.server.api.rpc;

import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * What the audit log says about changes of the members. A command repeats its request twice a
 * second while it waits for a master, and such repetitions get one line a minute. Thread-safe.
 */
final class MemberChangeAudit {
  /** The result of a request that changed nothing because a member is not ready. */
  static final String WAITING = "WAITING";

  private static final long REPEAT_NANOS = Duration.ofMinutes(1).toNanos();

  private final LongSupplier nanoTime;
  private List<String> last = List.of();
  private long lastNanos;

  MemberChangeAudit(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Such as `add:m4=host:19870:19871:19872,reader` or `remove:m2,preview`. */
  static String subject(ChangeMembersRequest request) {
    String change =
        switch (request.getChangeCase()) {
          case ADD -> "add:" + request.getAdd();
          case REMOVE -> "remove:" + request.getRemove();
          case REPLACE -> "replace:" + request.getReplace();
          case PROMOTE -> "promote:" + request.getPromote();
          case DEMOTE -> "demote:" + request.getDemote();
          case CHANGE_NOT_SET -> "";
        };
    return change
        + (request.getReader() ? ",reader" : "")
        + (request.getPreview() ? ",preview" : "");
  }

  /** Whether this request gets a line. */
  synchronized boolean isWritten(String user, String address, String subject, String result) {
    List<String> line = List.of(user, address, subject, result);
    long now = nanoTime.getAsLong();
    boolean waits = result.equals(WAITING) || result.equals(ErrorCode.UNAVAILABLE.name());
    if (waits && line.equals(last) && now - lastNanos < REPEAT_NANOS) {
      return false;
    }
    last = line;
    lastNanos = now;
    return true;
  }
}
