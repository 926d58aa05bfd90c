package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.SetReadOnly;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ReadOnlyRow;
import io.cadastre.journal.record.proto.ReadOnlySwitch;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Turns the cluster's read-only switch on or off. If it is in that position already, it keeps its
 * user, time and reason.
 */
public final class SetReadOnlyOperation implements Operation {
  /** The reason is part of every refusal. */
  private static final int MAX_REASON_CHARACTERS = 200;

  private final boolean on;
  private final String reason;

  public SetReadOnlyOperation(SetReadOnly request) {
    on = request.getOn();
    reason = request.getReason().strip();
    int characters = reason.codePointCount(0, reason.length());
    if (characters > MAX_REASON_CHARACTERS) {
      throw MetadataException.invalid(
          "reason", "has " + characters + " characters; the maximum is " + MAX_REASON_CHARACTERS);
    }
    if (reason.chars().anyMatch(Character::isISOControl)) {
      throw MetadataException.invalid("reason", "expected one line without control characters");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock("read-only");
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "change the read-only switch");
    AppliedView view = context.view();
    if (view.image(ReadOnlyRow.TABLE).getOn() == on) {
      return new Plan.Nothing(Done.getDefaultInstance());
    }
    ReadOnlySwitch position =
        ReadOnlySwitch.newBuilder()
            .setOn(on)
            .setUser(context.caller().user())
            .setMillis(context.nowMillis())
            .setReason(reason)
            .build();
    return new Plan.Commit(
        List.of(ReadOnlyRow.set(position)), Done.newBuilder().setChanged(true).build());
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
