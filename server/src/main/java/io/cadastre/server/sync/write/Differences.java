package io.cadastre.server.sync.write;

import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.StatusField;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.ufs.spi.UfsStatus;

/** Describes a decision as a difference for a dry run. Reads one row, and no store. */
final class Differences {
  private Differences() {}

  static Difference of(SyncContext context, Pending pending) {
    SyncDecision decision = pending.decision();
    NamespacePath path = pending.directory().path().child(decision.name());
    Difference.Builder difference = Difference.newBuilder().setPath(path.toString());
    if (decision instanceof SyncDecision.Create create) {
      return difference
          .setKind(Difference.Kind.ONLY_IN_STORE)
          .setInStore(StoreRows.kind(create.status()))
          .build();
    }
    byte[] row;
    try (AppliedView view = context.leadership().view()) {
      row = view.get(Family.CHILDREN, KeyLayout.child(pending.directoryId(), decision.name()));
    }
    if (decision instanceof SyncDecision.Delete delete) {
      return difference
          .setKind(Difference.Kind.ONLY_IN_NAMESPACE)
          .setInNamespace(row == null ? kind(delete.directory()) : InodeRow.body(row).getKind())
          .build();
    }
    if (decision instanceof SyncDecision.Replace replace) {
      return difference
          .setKind(Difference.Kind.OTHER_KIND)
          .setInNamespace(row == null ? kind(replace.wasDirectory()) : InodeRow.body(row).getKind())
          .setInStore(StoreRows.kind(replace.status()))
          .build();
    }
    UfsStatus status = ((SyncDecision.Update) decision).status();
    difference
        .setKind(Difference.Kind.CHANGED)
        .setInNamespace(StoreRows.kind(status))
        .setInStore(StoreRows.kind(status));
    if (row != null) {
      StoreRows.Holds holds = StoreRows.Holds.of(pending.directory().store());
      for (StatusField.Difference field : StatusField.differences(status, row, holds)) {
        difference
            .addFieldsBuilder()
            .setName(field.name())
            .setInNamespace(field.inNamespace())
            .setInStore(field.inStore());
      }
    }
    return difference.build();
  }

  private static InodeKind kind(boolean directory) {
    return directory ? InodeKind.DIRECTORY : InodeKind.FILE;
  }
}
