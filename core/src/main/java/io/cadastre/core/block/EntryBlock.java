package io.cadastre.core.block;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import java.util.List;

/**
 * Consecutive entries of one directory, in name order. It holds no path, so it survives a rename.
 * Immutable.
 *
 * <p>Each entry has a name, a fingerprint, a number in each {@link Column}, and a <em>style</em>,
 * which holds everything else. Most entries of a directory share one style.
 */
public final class EntryBlock {
  /**
   * The objects of a block, and of one style with its parsed body, in a JVM with compressed
   * pointers.
   */
  private static final int OVERHEAD_BYTES = 600;

  private static final int STYLE_OVERHEAD_BYTES = 400;

  /** The child count of a directory whose entries the read has not compared with the store. */
  public static final long UNKNOWN_CHILD_COUNT = -1;

  private static final ByteString UNKNOWN_CHILDREN =
      FileStatus.newBuilder().setChildCount(UNKNOWN_CHILD_COUNT).build().toByteString();

  /** The attributes of an entry that have no column. */
  public static final class Style {
    private final ByteString status;
    private final boolean directory;

    /** Null until it is first needed. Threads that race store equal values. */
    private volatile InodeBody body;

    Style(ByteString status, boolean directory) {
      this.status = status;
      this.directory = directory;
    }

    /**
     * A serialized {@link FileStatus} whose name, fingerprint and columns are empty. Its
     * modification time is present if the entry has one.
     */
    public ByteString status() {
      return status;
    }

    public boolean directory() {
      return directory;
    }

    /** The attributes that the style shares with an inode's body. */
    public InodeBody body() {
      try {
        if (body == null) {
          body = InodeBody.parseFrom(status);
        }
        return body;
      } catch (InvalidProtocolBufferException e) {
        throw new MetadataException(ErrorCode.CORRUPT, "An inode row cannot be parsed", e);
      }
    }
  }

  private final int count;
  private final boolean last;
  private final Texts names;
  private final Texts fingerprints;
  final List<Style> styles;
  final Numbers styleNumbers;
  final Numbers[] columns;
  private final boolean anyDirectory;

  EntryBlock(
      int count,
      boolean last,
      Texts names,
      Texts fingerprints,
      List<Style> styles,
      Numbers styleNumbers,
      Numbers[] columns) {
    this.count = count;
    this.last = last;
    this.names = names;
    this.fingerprints = fingerprints;
    this.styles = styles;
    this.styleNumbers = styleNumbers;
    this.columns = columns;
    this.anyDirectory = styles.stream().anyMatch(Style::directory);
  }

  public int count() {
    return count;
  }

  /** Whether the directory has no entry after these. */
  public boolean isLast() {
    return last;
  }

  public Texts names() {
    return names;
  }

  public Texts fingerprints() {
    return fingerprints;
  }

  public Style style(int index) {
    return styles.get((int) styleNumbers.get(index));
  }

  public long get(Column column, int index) {
    return columns[column.ordinal()].get(index);
  }

  /** The index of the first directory in a range; the range's end if it has none. */
  public int firstDirectory(int from, int to) {
    int index = anyDirectory ? from : to;
    while (index < to && !style(index).directory()) {
      index++;
    }
    return index;
  }

  /** The same entries, whose directories have the child count {@link #UNKNOWN_CHILD_COUNT}. */
  public EntryBlock withoutChildCounts() {
    if (!anyDirectory) {
      return this;
    }
    Numbers[] others = columns.clone();
    others[Column.CHILD_COUNT.ordinal()] = Numbers.ZEROS;
    List<Style> unknown =
        styles.stream()
            .map(one -> one.directory ? new Style(one.status.concat(UNKNOWN_CHILDREN), true) : one)
            .toList();
    return new EntryBlock(count, last, names, fingerprints, unknown, styleNumbers, others);
  }

  /** An estimate of the heap that it occupies. */
  public int heapBytes() {
    int bytes = OVERHEAD_BYTES + names.bytes(0, count) + fingerprints.bytes(0, count);
    bytes += 2 * Integer.BYTES * count + styleNumbers.bytes(count);
    for (Numbers column : columns) {
      bytes += column.bytes(count);
    }
    for (Style style : styles) {
      bytes += STYLE_OVERHEAD_BYTES + 3 * style.status().size();
    }
    return bytes;
  }
}
