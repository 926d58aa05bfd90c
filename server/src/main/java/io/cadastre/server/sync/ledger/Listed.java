package io.cadastre.server.sync.ledger;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.server.sync.compare.OddNames;
import io.cadastre.server.sync.source.Span;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Optional;

/** What one or more spans have shown of one directory. Not thread-safe. */
public final class Listed {
  final String key;
  NamespacePath path;
  long id;
  long index = Long.MAX_VALUE;
  long millis = Long.MAX_VALUE;

  /** Names that are not valid in the namespace, but may stand for known entries. */
  final OddNames odd = new OddNames();

  /** Whether an entry that can be mirrored was not read. */
  boolean incomplete;

  /** Whether decisions about it wait for the end of the run. */
  boolean holdsDeletes;

  /** The entries that can never be mirrored, and may hold data. */
  final PutSkipped.Builder skipped = PutSkipped.newBuilder();

  /** Whether the spans cover only a window of it. */
  boolean partial;

  private long entries;
  private boolean inexact;
  private boolean keepsDirectory;
  private boolean unverified;
  private KeyMark.Marker marker;

  /** The sum of the spans of a directory, which has none yet. */
  Listed(String key) {
    this.key = key;
  }

  public Listed(Span span, NamespacePath path, long id) {
    this(span.key());
    this.path = path;
    this.id = id;
    requested(span.page().index(), span.page().millis());
  }

  /** A request for a part of the directory was sent after this state index and time. */
  void requested(long requestIndex, long requestMillis) {
    index = Math.min(index, requestIndex);
    millis = Math.min(millis, requestMillis);
  }

  public void countEntries(int more) {
    entries += more;
  }

  public void setIncomplete() {
    incomplete = true;
  }

  void setPartial() {
    partial = true;
    setIncomplete();
  }

  public void setHoldsDeletes() {
    holdsDeletes = true;
  }

  /** The rows cannot show what the store lists, so another comparison would not help. */
  public void setInexact() {
    inexact = true;
  }

  /** A subdirectory stays that the store lacks, and that a page of keys must not show. */
  public void setKeepsDirectory() {
    keepsDirectory = true;
    setInexact();
  }

  /** This run has not seen all keys. */
  public void setUnverified() {
    unverified = true;
  }

  public void addOddName(String name) {
    odd.add(name);
  }

  /** The smallest name is the example, however the directory is divided into spans. */
  public void addSkipped(long count, String name, String reason) {
    if (count > 0 && (skipped.getCount() == 0 || name.compareTo(skipped.getName()) < 0)) {
      skipped.setName(name).setReason(reason);
    }
    skipped.setCount(skipped.getCount() + count);
  }

  public void add(KeyNote note) {
    if (note instanceof KeyNote.Marker found) {
      UfsStatus object = found.object();
      marker =
          KeyMark.Marker.newBuilder()
              .setSize(object.size())
              .setFingerprint(object.fingerprint())
              .setMtimeMillis(object.mtimeMillis())
              .build();
    } else {
      setInexact();
    }
  }

  /** Adds another span of the same directory. */
  void add(Listed part) {
    path = part.path;
    id = part.id;
    odd.addAll(part.odd);
    addSkipped(part.skipped.getCount(), part.skipped.getName(), part.skipped.getReason());
    incomplete |= part.incomplete;
    holdsDeletes |= part.holdsDeletes;
    entries += part.entries;
    inexact |= part.inexact;
    keepsDirectory |= part.keepsDirectory;
    unverified |= part.unverified;
    marker = part.marker == null ? marker : part.marker;
  }

  /** Empty if the directory gets no key mark. */
  Optional<KeyMark.Builder> keyMark() {
    KeyMark.Builder mark =
        KeyMark.newBuilder()
            .setEntries(entries)
            .setInexact(inexact)
            .setKeepsDirectory(keepsDirectory)
            .setMillis(millis)
            .setStateIndex(index);
    return unverified
        ? Optional.empty()
        : Optional.of(marker == null ? mark : mark.setMarker(marker));
  }
}
