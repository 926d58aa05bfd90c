package io.cadastre.server.transaction.effects;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.WriteLeaseRow;
import io.cadastre.journal.store.WriteLeaseRow.Writer;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whose object arrives at a leased path. The cluster cannot tell which of several writers
 * has sent it. So an open upload counts as a file of its writer, with the requested mode. Another
 * user may begin an upload over it only with the right to read it, and then has the newer claim.
 *
 * <p>A file that a sync creates under the lease belongs to the newest writer, with at most its
 * mode, unless a rename or a mount has since brought another directory to that path. Only a
 * writer's own commit or abort, or a superuser's abort, ends its upload.
 */
public final class LeaseWriters {
  private LeaseWriters() {}

  /**
   * Checks that the caller may write a key to which others are uploading.
   *
   * @throws MetadataException PERMISSION_DENIED
   */
  public static void checkMayJoin(AppliedView view, Resolution file, Caller caller) {
    for (Writer writer : inPlace(view, file)) {
      boolean sticky = !file.exists() && Permissions.isSticky(caller, deepest(file));
      if (!writer.user().equals(caller.user()) && (sticky || !mayRead(caller, file, writer))) {
        throw new MetadataException(
                ErrorCode.PERMISSION_DENIED,
                "Permission denied: user "
                    + writer.user()
                    + " is uploading "
                    + file.path()
                    + (sticky ? " to a sticky directory" : " as a private file")
                    + ". If that writer has died, its user or a superuser can end the upload with"
                    + " POST /v1/abort")
            .with("path", file.path());
      }
    }
  }

  /**
   * Checks a delete that leaves the objects in the store. An open upload would then claim the old
   * object at its path, although that has not arrived under its lease.
   *
   * @throws MetadataException FILE_STATE
   */
  public static void checkMayForget(AppliedView view, PathResolver resolver, NamespacePath top) {
    List<NamespacePath> leased = new ArrayList<>(List.of(top));
    WriteLeases.in(view, top, true).values().forEach(leased::addAll);
    for (NamespacePath path : leased) {
      List<Writer> writers = WriteLeases.row(view, path).named();
      if (!writers.isEmpty()
          && resolver
              .resolveUnlessBelowFile(view, path, Caller.system("internal"))
              .filter(file -> file.exists() && !file.isDirectory() && !file.body().getIncomplete())
              .filter(file ->
                  writers.stream().anyMatch(one -> !one.user().equals(file.body().getOwner())))
              .isPresent()) {
        throw new MetadataException(
                ErrorCode.FILE_STATE,
                "An upload is replacing a file of another user at or below "
                    + top
                    + ". Delete it from the namespace after that upload has ended, or as a superuser")
            .with("path", top);
      }
    }
  }

  /**
   * The state index since which the caller has been uploading to a file. Empty if the caller is
   * not, or may not read a newer upload. A lease without a name counts as everybody's.
   */
  public static OptionalLong heldSince(AppliedView view, Resolution file, Caller caller) {
    OptionalLong since =
        WriteLeases.row(view, file.path()).hasUnnamedWriter()
            ? OptionalLong.of(0)
            : OptionalLong.empty();
    for (Writer writer : inPlace(view, file)) {
      if (writer.user().equals(caller.user())) {
        since = OptionalLong.of(writer.sinceIndex());
      } else if (!mayRead(caller, file, writer)) {
        since = OptionalLong.empty();
      }
    }
    return since;
  }

  /** The permissions of the newest upload to a path, unless that is the caller's. */
  public static Optional<InodeBody> ofAnother(AppliedView view, Resolution file, Caller caller) {
    return newest(view, file)
        .filter(writer -> !writer.user().equals(caller.user()))
        .map(writer -> asFile(file, writer));
  }

  /**
   * Gives an entry that a sync creates at a leased path to its writer.
   *
   * @param entry resolved in this view
   * @param loaded with the permissions that it would have without a lease
   */
  public static InodeBody claimed(AppliedView view, Resolution entry, InodeBody loaded) {
    String ofKey = WriteLeases.row(view, entry.path()).owner();
    // A key lease is renewed, so its writer is alive. But it may be older than a private upload.
    return newest(view, entry)
        .filter(writer -> loaded.getKind() != InodeKind.DIRECTORY)
        .filter(writer -> ofKey.isEmpty() || isPrivate(writer))
        .map(writer ->
            loaded.toBuilder()
                .setOwner(writer.user())
                .setMode(loaded.getMode() & writer.mode())
                .build())
        .orElseGet(() -> ofKey.isEmpty() ? loaded : loaded.toBuilder().setOwner(ofKey).build());
  }

  /**
   * Whether the newest upload to a path is closed to other users. If it ends without a commit, a
   * sync must precede that, which gives its object those permissions.
   */
  public static boolean isPrivate(AppliedView view, NamespacePath file) {
    List<Writer> writers = WriteLeases.row(view, file).named();
    return !writers.isEmpty() && isPrivate(writers.get(writers.size() - 1));
  }

  private static boolean isPrivate(Writer writer) {
    return (writer.mode() & Permissions.READ) == 0;
  }

  /**
   * Closes a known file whose object a private upload may have replaced, so that the object stays
   * private without a commit. The writer takes over only a file that every user could read.
   */
  public static InodeBody replaced(AppliedView view, Resolution file, InodeBody old) {
    return newest(view, file)
        .filter(writer -> isPrivate(writer) && old.getKind() == InodeKind.FILE)
        .map(writer ->
            old.toBuilder()
                .setOwner((old.getMode() & Permissions.READ) == 0 ? old.getOwner() : writer.user())
                .setMode(old.getMode() & writer.mode())
                .build())
        .orElse(old);
  }

  private static boolean mayRead(Caller caller, Resolution file, Writer writer) {
    return Permissions.allows(caller, InodeAccess.of(asFile(file, writer)), Permissions.READ);
  }

  private static InodeBody asFile(Resolution file, Writer writer) {
    return InodeBody.newBuilder()
        .setKind(InodeKind.FILE)
        .setOwner(writer.user())
        .setGroup(deepest(file).group())
        .setMode(writer.mode())
        .build();
  }

  private static InodeAccess deepest(Resolution file) {
    return file.directories().get(file.directories().size() - 1).access();
  }

  private static Optional<Writer> newest(AppliedView view, Resolution file) {
    return inPlace(view, file).stream().reduce((older, newer) -> newer);
  }

  /** A lease stays at its path, to which a rename or a mount may have brought other objects. */
  private static List<Writer> inPlace(AppliedView view, Resolution file) {
    WriteLeaseRow lease = WriteLeases.row(view, file.path());
    if (lease.named().isEmpty()
        || view.mounts()
            .resolve(file.path())
            .filter(on -> view.pastMillis(on.mount().mountedMillis()) <= lease.begunMillis())
            .isEmpty()) {
      return List.of();
    }
    long moved =
        file.directories().stream()
            .map(above -> view.get(Family.DIRECTORIES, KeyLayout.id(above.id())))
            .mapToLong(above -> DirectoryRow.decode(above).reparentIndex())
            .max()
            .orElse(0);
    return lease.named().stream().filter(writer -> writer.sinceIndex() >= moved).toList();
  }
}
