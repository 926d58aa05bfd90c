package io.cadastre.server.sync.traversal;

import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Optional;

/** Collects the {@link KeyMark} of one directory while it is compared. Not thread-safe. */
public final class ListedKeys {
  private long entries;
  private boolean inexact;
  private boolean unverified;
  private KeyMark.Marker marker;

  void countEntry() {
    entries++;
  }

  /** The rows cannot show what the store lists, so another comparison would not help. */
  void setInexact() {
    inexact = true;
  }

  /** This run leaves a difference in place, or has not seen all keys. */
  public void setUnverified() {
    unverified = true;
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

  /** Adds another part of the same directory. */
  public void add(ListedKeys part) {
    entries += part.entries;
    inexact |= part.inexact;
    unverified |= part.unverified;
    marker = part.marker == null ? marker : part.marker;
  }

  /** The mark without its time and indexes; empty if the directory gets none. */
  Optional<KeyMark.Builder> mark() {
    if (unverified) {
      return Optional.empty();
    }
    KeyMark.Builder mark = KeyMark.newBuilder().setEntries(entries).setInexact(inexact);
    return Optional.of(marker == null ? mark : mark.setMarker(marker));
  }
}
