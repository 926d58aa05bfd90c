package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.UpdateInode;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsCaller;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Attributes: done once the entry has them all. Otherwise they are set again, also if it looks as
 * if none had been set: the host of a network file system remembers attributes for a while. Of an
 * incomplete file the bytes may never have come: then they are wanted here only.
 */
final class AttributesLook {
  private AttributesLook() {}

  static Finding of(IntentResolver.Look look) {
    StoreLookup there = look.store().status(look.intent().getStorePaths(0));
    if (there instanceof StoreLookup.Unknown unknown) {
      return new Finding.Unknown(unknown.reason());
    }
    if (!(there instanceof StoreLookup.Present present)) {
      return InodeRow.body(record(look).getRow().toByteArray()).getIncomplete()
          ? new Finding.Half(look::done)
          : look.givenUp("the entry no longer exists");
    }
    UfsStatus status = present.status();
    String before = look.intent().getBefore(0);
    if (status.isDirectory() != before.startsWith(StoreState.DIRECTORY)) {
      return look.givenUp("an entry of a different type is at the path");
    }
    UfsAttributes wanted = StoreState.attributes(look.intent().getAfter(0));
    if (StoreState.has(status, wanted)) {
      return look.done(Map.of(record(look).getId(), status), changesEach(look, wanted));
    }
    return look.unfinished(() -> setAll(look, wanted, status));
  }

  /** Whether all attributes differ from the inode's. A store may set each in its own request. */
  private static boolean changesEach(IntentResolver.Look look, UfsAttributes wanted) {
    byte[] row = rowBefore(look);
    InodeBody body = InodeRow.body(row);
    return !wanted.owner().equals(Optional.of(body.getOwner()))
        && !wanted.group().equals(Optional.of(body.getGroup()))
        && !wanted.mode().equals(OptionalInt.of(body.getMode()))
        && !wanted.mtimeMillis().equals(OptionalLong.of(InodeRow.mtimeMillis(row)));
  }

  private static byte[] rowBefore(IntentResolver.Look look) {
    UpdateInode update = record(look);
    byte[] key = KeyLayout.child(update.getParentId(), update.getName().toByteArray());
    try (AppliedView view = look.store().call().view()) {
      return view.get(Family.CHILDREN, key);
    }
  }

  /**
   * A change that its caller may have been allowed only as the owner must not reach another user's
   * entry. The intent does not name the caller's groups, so such a change cannot set setgid.
   */
  private static UfsAttributes limited(IntentResolver.Look look, UfsAttributes wanted) {
    String user = look.intent().getUser();
    boolean asOwner =
        InodeRow.body(rowBefore(look)).getOwner().equals(user)
            && wanted.owner().map(user::equals).orElse(true);
    return asOwner ? wanted.withCaller(UfsCaller.named(user)) : wanted;
  }

  private static Finding setAll(IntentResolver.Look look, UfsAttributes wanted, UfsStatus status) {
    try {
      UfsStatus set =
          look.store().setAttributes(look.intent().getStorePaths(0), limited(look, wanted));
      return look.done(Map.of(record(look).getId(), set));
    } catch (UfsException e) {
      if (e.retryable()) {
        throw e;
      }
      if (!status.isDirectory() || !look.owners()) {
        return look.givenUp(e.getMessage());
      }
      // A directory's fingerprint would not tell a sync that its attributes have changed.
      return new Finding.GivenUp(
          look.settled(Map.of(record(look).getId(), status)), e.getMessage());
    }
  }

  private static UpdateInode record(IntentResolver.Look look) {
    return look.effect().stream()
        .filter(record -> record.hasUpdateInode())
        .findFirst()
        .orElseThrow()
        .getUpdateInode();
  }
}
