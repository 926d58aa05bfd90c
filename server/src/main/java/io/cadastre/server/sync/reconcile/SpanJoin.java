package io.cadastre.server.sync.reconcile;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.compare.MergeJoin;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.ledger.Listed;
import io.cadastre.server.sync.ledger.Scan;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SpanDigests;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.sync.source.Span;
import io.cadastre.server.sync.write.Decisions;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Joins one span with the rows of its directory, and passes the decisions to the writer. An entry
 * that the store cannot read is reported and left unchanged. What the span cannot prove at its
 * edges is looked up. Used once, by one thread.
 */
final class SpanJoin {
  /** Limit on the lookups in one span that check whether an entry can ever be mirrored. */
  private static final int MAX_LOOKUPS = 100;

  private final SyncContext context;
  private final Ledger ledger;
  private final Decisions writer;
  private final Reconciler.Directory directory;
  private final Span span;
  private final SyncTarget target;
  private final StoreRows.Holds holds;

  private final Listed listed;

  /** False for the parent of listed siblings: only its known subdirectories are compared. */
  private final boolean whole;

  private final Set<String> unreadable = new HashSet<>(0);
  private final List<Child> children = new ArrayList<>();
  private MountTable mounts;
  private NameStates.Directory names;
  private int lookups;
  private long files;
  private boolean repeat;
  private boolean changes;

  /** The joined names, less the files that are equal on both sides until one of them changes. */
  private int unequal;

  /** A subdirectory whose entries are to be compared. */
  private static final class Child {
    final String name;
    final Scan.Cut cut;
    boolean claimed;
    boolean created;
    boolean listed;
    long id;

    Child(String name, Scan.Cut cut) {
      this.name = name;
      this.cut = cut;
    }
  }

  SpanJoin(SyncContext context, Ledger ledger, Decisions writer, Reconciler.Directory directory) {
    this.context = context;
    this.ledger = ledger;
    this.writer = writer;
    this.directory = directory;
    this.span = directory.span();
    this.target = directory.target();
    this.holds = StoreRows.Holds.of(target.store());

    this.listed = new Listed(span, target.path(), directory.id());
    this.whole = directory.scan().comparesTop() || !span.key().isEmpty();
  }

  void run() throws InterruptedException {
    try (AppliedView view = context.leadership().view()) {
      mounts = view.mounts();
      if (!target.isOn(mounts)) {
        // Another store was mounted here since the request, and these rows belong to it.
        listed.setIncomplete();
        return;
      }
      names = context.namesIn(view, target, directory.id());
      if (whole) {
        span.unreadable().forEach(this::unreadable);
        returnUnlisted(view);
      }
      List<UfsStatus> entries = span.entries();
      for (String name : span.edges()) {
        UfsStatus status =
            !entries.isEmpty() && entries.get(0).name().equals(name) ? entries.get(0) : null;
        entries = entries.subList(status == null ? 0 : 1, entries.size());
        byte[] row = row(view, name);
        if (status != null || (row != null && InodeRow.isDirectory(row))) {
          pair(name, status, row);
        }
      }
      if (directory.created()) {
        for (UfsStatus status : entries) {
          pair(status.name(), status, null);
        }
        return;
      }
      join(view, entries);
    }
  }

  /**
   * Entries that are no longer excluded return when they are listed. This settles the others, and
   * forgets deleted files.
   */
  private void returnUnlisted(AppliedView view) throws InterruptedException {
    if (!view.hasHidden()) {
      return;
    }
    Set<String> shown = span.entries().stream().map(UfsStatus::name).collect(Collectors.toSet());
    List<String> unlisted = new ArrayList<>();
    HiddenRows.visit(
        view,
        directory.id(),
        span.after(),
        (name, saved) -> {
          boolean inSpan =
              span.upTo() == null || NamespacePath.compareNames(name, span.upTo()) <= 0;
          // No lookup can confirm that an excluded file is gone, so the page must prove it.
          boolean canSettle =
              !names.excludes(name)
                  || (saved.getKind() == InodeKind.FILE && !shown.isEmpty() && !span.isEdge(name));
          if (inSpan && canSettle && !shown.contains(name)) {
            unlisted.add(name);
          }
          return inSpan;
        });
    for (String name : unlisted) {
      repeat = true;
      writer.accept(
          new Pending(target, directory.id(), new SyncDecision.Return(name), span.page().index()));
    }
  }

  private void join(AppliedView view, List<UfsStatus> entries) throws InterruptedException {
    SpanDigests.Digest digest = digest(view, entries);
    if (digest != null && context.digests().contains(digest)) {
      listed.countEntries(entries.size());
      files += entries.size();
      context.progress().add(Count.UNCHANGED, entries.size());
      context.progress().add(Count.RECOGNIZED, entries.size());
      return;
    }
    unequal = 0;
    byte[] from = KeyLayout.after(KeyLayout.child(directory.id(), span.after()));
    try (RowCursor rows =
        view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(directory.id()))) {
      MergeJoin.join(entries, rows, span.upTo(), this::pair);
    }
    if (digest != null && unequal == 0) {
      context.digests().add(digest);
    }
  }

  /** Null unless the comparison would only count equal entries. A dry run reads every row. */
  private SpanDigests.Digest digest(AppliedView view, List<UfsStatus> entries) {
    if (!whole
        || !context.mode().writes()
        || mounts.holdsMountBelow(target.path())
        || entries.isEmpty()
        || entries.stream().anyMatch(UfsStatus::isDirectory)) {
      return null;
    }
    long changeIndex = view.totals(directory.id()).changeIndex();
    return SpanDigests.of(
        directory.id(),
        changeIndex,
        span.after(),
        span.upTo(),
        holds + " " + context.names().version(),
        entries);
  }

  private byte[] row(AppliedView view, String name) {
    return view.get(Family.CHILDREN, KeyLayout.child(directory.id(), name));
  }

  /** At least one side has this name. */
  private void pair(String name, UfsStatus shown, byte[] row) throws InterruptedException {
    unequal++;
    UfsStatus status = shown == null || isExcluded(name) ? null : shown;
    if (status == null && row == null) {
      return;
    }
    boolean known = row != null && InodeRow.isDirectory(row);
    if (!whole && !known) {
      return;
    }
    if (status == null && unreadable.contains(name)) {
      if (span.isEdge(name)) {
        ledger.atEdge(InodeRow.id(row));
        ledger.replaces(InodeRow.id(row));
      }
    } else if (row == null && names.entry(name, status, null).state() == NameState.SKIPPED) {
      report(
          new UnreadableEntry(name, true, "the name is not valid in the namespace"),
          ErrorCode.INVALID_PATH,
          true);
    } else if (status != null ? status.isDirectory() : known) {
      directory(name, status, row);
    } else if (status == null && span.isEdge(name)) {
      doubt(name, row);
    } else if (decide(name, status, row) && known) {
      child(name, null).id = InodeRow.id(row);
    }
  }

  /** An excluded entry gets no row, so the rows no longer show the store's listing. */
  private boolean isExcluded(String name) {
    boolean excluded = names.excludes(name);
    if (excluded) {
      listed.setInexact();
    }
    return excluded;
  }

  /** The store has a directory; or it lacks the name here, and the namespace has a directory. */
  private void directory(String name, UfsStatus status, byte[] row) throws InterruptedException {
    Scan.Cut cut =
        span.isEdge(name) ? directory.scan().cut(span.page(), span.key() + name + "/") : null;
    if (status == null && cut == null && span.continuesLater(name)) {
      return;
    }
    if (status == null && span.isEdge(name) && vanishes(name, row, cut)) {
      return;
    }
    if (status == null
        && (cut == null || names.holdsMount(name))
        && isKept(names.entry(name, null, row))) {
      // It stays in any case, so its entries are compared with nothing.
      child(name, null).id = isMountPoint(name) ? 0 : InodeRow.id(row);
    } else if (status == null && cut == null) {
      if (span.isEdge(name)) {
        doubt(name, row);
      } else {
        decide(name, null, row);
      }
    } else {
      Child child = child(name, cut);
      child.claimed = cut == null || cut.claim();
      if (child.claimed) {
        compare(child, status, row);
      }
    }
  }

  /**
   * Leaves a known directory at an edge, of which this page has no key, to the scan's other pages.
   *
   * @param cut null if only its key as a file is in another page
   * @return false if those pages cannot settle it, or if one of them has done so
   */
  private boolean vanishes(String name, byte[] row, Scan.Cut cut) {
    if (!directory.scan().covers(span.key() + name)
        || names.entry(name, null, row).state() != NameState.ABSENT) {
      return false;
    }
    long id = InodeRow.id(row);
    Pending removal =
        new Pending(
            target,
            directory.id(),
            new SyncDecision.Delete(name, id, true),
            span.page().index(),
            source());
    if (cut == null) {
      ledger.vanished(removal);
    } else if (cut.lacks(removal)) {
      // The directory may stay, and then loses the entries in this page's interval.
      child(name, null).id = id;
    } else {
      return false;
    }
    listed.setHoldsDeletes();
    repeat = true;
    return true;
  }

  private Child child(String name, Scan.Cut cut) {
    children.add(new Child(name, cut));
    return children.get(children.size() - 1);
  }

  /** Decides about the entry of a subdirectory that the store has, or may have in another page. */
  private void compare(Child child, UfsStatus shown, byte[] row) throws InterruptedException {
    UfsStatus status = shown;
    if (shown == null || (span.isImplied(child.name) && !target.hasOnlyPrefixes())) {
      NamespacePath path = target.path().child(child.name);
      StoreLookup lookup = context.lookupWithRetries(target.at(path));
      if (lookup instanceof StoreLookup.Unknown unknown) {
        listed.setIncomplete();
        context.fail(path, unknown);
        ledger.distrust();
        return;
      }
      status = lookup.orThrow().orElse(null);
      if (status != null && !status.isDirectory()) {
        // Another page may list this file.
        if (row != null) {
          doubt(child.name, row);
        }
        return;
      }
    }
    boolean stays = (status != null || row != null) && decide(child.name, status, row);
    child.listed = status != null;
    if (row != null && InodeRow.isDirectory(row)) {
      child.id = stays || (child.listed && !names.holdsMount(child.name)) ? InodeRow.id(row) : 0;
    } else {
      child.created = child.listed && context.how().origin() != SyncContext.How.Origin.AUDIT;
    }
  }

  /**
   * Compares one entry.
   *
   * @return whether it is a directory that stays although the store may lack it
   */
  private boolean decide(String name, UfsStatus status, byte[] row) throws InterruptedException {
    NameStates.Entry entry = names.entry(name, status, row);
    Optional<SyncDecision> decision = Decider.decide(entry, holds, () -> isEnded(status));
    if (status != null) {
      listed.countEntries(1);
      files += status.isDirectory() ? 0 : 1;
    }
    if (status != null && row != null && decision.isEmpty()) {
      unchanged(entry);
    } else if (decision.isPresent()) {
      boolean replacedAtEdge = decision.get() instanceof SyncDecision.Replace && span.isEdge(name);
      if (replacedAtEdge) {
        ledger.atEdge(InodeRow.id(row));
      }
      if (decision.get().removes()) {
        listed.setHoldsDeletes();
        repeat = true;
      } else if (replacedAtEdge) {
        ledger.replaces(InodeRow.id(row));
      }
      if (!decision.get().removes()) {
        noteFirstChange();
      }
      // If the row has changed since the request, the writer decides again.
      writer.accept(
          new Pending(target, directory.id(), decision.get(), span.page().index(), source()));
    }
    return isKept(entry) && !isMountPoint(name);
  }

  private void noteFirstChange() {
    if (!changes && !directory.created() && source() != Pending.Source.LOOKUP) {
      changes = true;
      ledger.changing(target, directory.id());
    }
  }

  /** Called for an incomplete file, whose decision depends on more than its row. */
  private boolean isEnded(UfsStatus status) {
    unequal++;
    return context.isEnded(target, status);
  }

  private Pending.Source source() {
    if (!whole || (directory.scan().isPartial() && span.key().isEmpty())) {
      return Pending.Source.LOOKUP;
    }
    return span.page().flat() ? Pending.Source.SUBTREE_LISTING : Pending.Source.LISTING;
  }

  private void unchanged(NameStates.Entry entry) {
    UfsStatus status = entry.status();
    byte[] row = entry.row();
    // A sync keeps a modification time that a user has set.
    boolean otherTime = !status.isDirectory() && status.mtimeMillis() != InodeRow.mtimeMillis(row);
    if (otherTime && NameStates.describesStore(entry.body())) {
      listed.setInexact();
    }
    unequal -= otherTime || status.isDirectory() ? 0 : 1;
    context.progress().add(Count.UNCHANGED);
  }

  private void doubt(String name, byte[] row) {
    listed.setHoldsDeletes();
    repeat = true;
    ledger.doubt(InodeRow.id(row), new Ledger.Doubt(target.path().child(name), directory.id()));
  }

  private boolean isKept(NameStates.Entry entry) {
    boolean kept = entry.state() == NameState.KEPT;
    if (kept && !names.holdsMount(entry.name())) {
      listed.setKeepsDirectory();
    }
    return kept;
  }

  private boolean isMountPoint(String name) {
    return mounts.isMountPoint(target.path().child(name));
  }

  /** The other entries are not affected, because their names are known. */
  private void unreadable(UnreadableEntry entry) {
    if (isExcluded(entry.name())) {
      return;
    }
    if (entry.exact()) {
      unreadable.add(entry.name());
    } else {
      listed.addOddName(entry.name());
    }
    boolean lasting = !entry.exact() || !context.mode().writes() || isNeverMirrored(entry.name());
    if (!lasting) {
      listed.setIncomplete();
    }
    repeat = true;
    report(entry, ErrorCode.STORE_REFUSED, lasting);
  }

  private void report(UnreadableEntry entry, ErrorCode code, boolean lasting) {
    listed.setInexact();
    if (lasting && entry.mayHoldData()) {
      listed.addSkipped(1, entry.name(), entry.reason());
      repeat = true;
    }
    if (!lasting || !context.how().onAccess()) {
      String path = (target.path().isRoot() ? "/" : target.path() + "/") + entry.name();
      context.progress().unreadable(path, code.name(), entry.reason(), lasting);
    }
  }

  /** A socket is never mirrored, but an entry that was denied or failed may be readable later. */
  private boolean isNeverMirrored(String name) {
    return names.canHold(name)
        && ++lookups <= MAX_LOOKUPS
        && context.lookup(target.at(target.path().child(name)))
            instanceof StoreLookup.Unknown unknown
        && unknown.cause().kind() == UfsException.Kind.UNSUPPORTED;
  }

  Page page() {
    return span.page();
  }

  long files() {
    return files;
  }

  /** Whether a new leader would have to compare this span again to reach the same result. */
  boolean mustRepeat() {
    return repeat;
  }

  boolean hasCreated() {
    return children.stream().anyMatch(child -> child.created);
  }

  /** Reads the ids of a flat page's new directories. A concurrent change may have removed them. */
  void findCreated() {
    if (!page().flat() || !hasCreated()) {
      return;
    }
    try (AppliedView view = context.leadership().view()) {
      for (Child child : children) {
        byte[] row = child.created ? row(view, child.name) : null;
        if (row != null && InodeRow.isDirectory(row)) {
          child.id = InodeRow.id(row);
        } else if (child.created && !context.mode().writes()) {
          child.id = Reconciler.NOT_THERE;
        } else if (child.created) {
          context.progress().add(Count.SKIPPED);
        }
      }
    }
  }

  void decideCuts() {
    children.stream()
        .filter(child -> child.claimed && child.cut != null)
        .forEach(child -> child.cut.decided(child.id));
  }

  /** Adds the subdirectories of which the page shows the keys, or that it has none. */
  void addBelow(List<Reconciler.Directory> level) throws InterruptedException {
    for (Child child : children) {
      long id = child.cut != null ? child.cut.id() : child.id;
      if (id != 0 && (page().flat() || !child.listed)) {
        SyncTarget below = target.at(target.path().child(child.name));
        level.add(
            new Reconciler.Directory(
                directory.scan(), span.below(child.name), below, id, child.created));
      }
    }
  }

  /** The subdirectories of a directory's page, which need listings of their own. */
  Set<String> subdirectories() {
    return children.stream()
        .filter(child -> child.listed && (child.created || child.id != 0))
        .map(child -> child.name)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** What the span has shown; empty if the directory's own entries were not compared. */
  Optional<Listed> listed(Map<String, List<KeyNote>> notes) {
    context.progress().add(Count.FILES, files);
    notes.getOrDefault(span.key(), List.of()).forEach(listed::add);
    return whole ? Optional.of(listed) : Optional.empty();
  }
}
