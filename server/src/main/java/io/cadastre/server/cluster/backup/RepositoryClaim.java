package io.cadastre.server.cluster.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RepositoryRows;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RepositoryIdentity;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsLocation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Whether this cluster may write scheduled backups and its log to the configured repository.
 *
 * <p>The cluster remembers the {@link RepositoryIdentity} that it first finds or creates at a URI,
 * and from then on refuses every other directory there. An operator replaces the repository by
 * giving another one an identity that names the remembered one as its predecessor.
 *
 * <p>A clone is often started with the configuration file of its original. It therefore stays out
 * of a repository that holds other clusters and nothing of its own. An operator opts in with one
 * manual backup, which creates the clone's folder. That answer comes from the repository alone, so
 * all masters agree, whichever release restored the clone. Thread-safe.
 */
public final class RepositoryClaim {
  /** A restore gives a clone an id of this UUID version; `journal format` generates version 4. */
  private static final int CLONE_ID_VERSION = 8;

  private final Repositories repositories;
  private final String clusterId;
  private final String groupId;
  private final Supplier<AppliedView> views;
  private volatile String mismatch = "";
  private volatile boolean granted;
  private volatile boolean refused;

  public RepositoryClaim(
      Repositories repositories, UUID clusterId, String groupId, Supplier<AppliedView> views) {
    this.views = views;
    this.repositories = repositories;
    this.clusterId = clusterId.toString();
    this.groupId = groupId;
    this.granted = clusterId.version() != CLONE_ID_VERSION;
  }

  /**
   * Reads the repository until the answer is yes.
   *
   * @throws MetadataException UNAVAILABLE if it cannot be read
   */
  public boolean mayWrite() {
    if (!granted && repositories.use(this::isUsable)) {
      granted = true;
    }
    refused = !granted;
    return granted;
  }

  /**
   * Returns the identity of the configured repository. The leader first journals a new one.
   *
   * @throws MetadataException STORE_ROOT_CHANGED if it is not the cluster's repository; UNAVAILABLE
   *     if it cannot be read
   */
  String identify(Leadership leadership) {
    Optional<String> known = remembered();
    String id =
        repositories.use(files ->
            known.isEmpty()
                ? RepositoryIdentity.ensure(files, clusterId).id()
                : require(
                    files,
                    it -> known.get().equals(it.id()) || known.get().equals(it.predecessor())));
    if (!known.equals(Optional.of(id))) {
      try {
        leadership.appendBlocking(List.of(RepositoryRows.put(uri(), id))).join();
      } catch (CompletionException e) {
        throw MetadataExceptions.unwrap(e);
      }
    }
    return id;
  }

  /** On any master: fails as {@link #identify} unless the files are the remembered repository. */
  void require(RepositoryFiles files) throws IOException {
    Optional<String> known = remembered();
    if (known.isPresent()) {
      require(files, it -> known.get().equals(it.id()));
    }
  }

  private String require(RepositoryFiles files, Predicate<RepositoryIdentity> isAccepted)
      throws IOException {
    Optional<RepositoryIdentity> found = RepositoryIdentity.read(files, clusterId);
    if (found.filter(isAccepted).isPresent()) {
      mismatch = "";
      return found.get().id();
    }
    String text =
        "This is not the repository that the cluster has used: "
            + RepositoryIdentity.mismatch(files, clusterId, found)
            + ". Check that its file system is mounted on every master. To start a new repository"
            + " there, run `cadastre journal backup --init`";
    mismatch = text;
    throw new MetadataException(ErrorCode.STORE_ROOT_CHANGED, text);
  }

  /** Marks the files as the successor of the remembered repository, unless they are that one. */
  void initialize(RepositoryFiles files) throws IOException {
    Optional<String> known = remembered();
    if (known.isPresent()
        && !known.equals(RepositoryIdentity.read(files, clusterId).map(RepositoryIdentity::id))) {
      RepositoryIdentity.renew(files, clusterId, known.get());
    }
    mismatch = "";
  }

  private Optional<String> remembered() {
    try (AppliedView view = views.get()) {
      return RepositoryRows.find(view, uri());
    }
  }

  private String uri() {
    return UfsLocation.parse(repositories.configured().uri()).toString();
  }

  /** A warning while this master sees another directory in place of the repository. */
  public List<String> mismatchWarnings() {
    String text = mismatch;
    return text.isEmpty() ? List.of() : List.of(BackupShelf.failing(repositories, text));
  }

  private boolean isUsable(RepositoryFiles files) throws IOException {
    Repository all = new Repository(files);
    if (!files.list(groupId).isEmpty() || all.folders().isEmpty()) {
      return true;
    }
    if (refused || groupId.equals(clusterId)) {
      return false;
    }
    // A recovered clone continues where its earlier epochs wrote.
    List<Backup> backups = all.summaries();
    if (backups.stream().anyMatch(backup -> backup.clusterId().equals(clusterId))) {
      return true;
    }
    backups.forEach(Backup::requireReadable);
    return false;
  }

  /** What an operator should know. */
  public List<String> warnings() {
    return refused && !granted
        ? List.of(
            "This clone makes no backups, because "
                + repositories.configured().uri()
                + " belongs to other clusters. Set another cadastre.master.backup.repository, or"
                + " run `cadastre journal backup` once to share this one")
        : List.of();
  }
}
