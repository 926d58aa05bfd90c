package io.cadastre.journal.backup;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.snapshot.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The applied log of a cluster, in its repository:
 *
 * <pre>
 * CLUSTER-ID/log/HOUR/FIRST-END-MILLIS-SHA256    applied entries, behind each other
 * </pre>
 *
 * After a repair of cluster time, HOUR has its {@link Era} as a prefix, so that the directories
 * still sort in the order of the log. Together with a backup, the files lead to any later point in
 * time. Applied entries never change, so all writers of an entry write the same bytes. Thread-safe;
 * each call reads the files again.
 */
public final class LogArchive {
  /** Files that a leader writes concurrently. */
  public static final int PARALLEL_FILES = 4;

  /** A hole that an interrupted parallel write has left lies among so many newest files. */
  private static final int RECENT_FILES = 4 * PARALLEL_FILES;

  private static final String FIRST_HOUR = "";

  private final RepositoryFiles files;
  private final String folder;

  /**
   * @param folder of the cluster, with a slash at the end; empty if the repository is only that
   */
  public LogArchive(RepositoryFiles files, String folder) {
    this.files = files;
    this.folder = folder;
  }

  /** Takes the entries of a file. */
  public interface Sink {
    void entry(ArchivedEntry entry) throws IOException;
  }

  /** Files that end at this cluster time or later, and perhaps some more. */
  public List<LogFile> files(long sinceMillis) throws IOException {
    List<LogFile> found = new ArrayList<>();
    forEach(sinceMillis, (file, entry) -> found.add(file));
    return found;
  }

  /** As {@link #files}, with the listed entry of each. */
  void forEach(long sinceMillis, BiConsumer<LogFile, RepositoryFiles.Entry> visitor)
      throws IOException {
    String since = sinceMillis <= 0 ? FIRST_HOUR : LogFile.hour(sinceMillis);
    for (String hour : hours()) {
      if (hour.compareTo(since) >= 0) {
        forEach(hour, visitor);
      }
    }
  }

  private void forEach(String hour, BiConsumer<LogFile, RepositoryFiles.Entry> visitor)
      throws IOException {
    Era era = LogFile.era(hour);
    for (RepositoryFiles.Entry entry : files.list(folder + Repository.LOG + "/" + hour)) {
      LogFile.of(entry.name(), era).ifPresent(file -> visitor.accept(file, entry));
    }
  }

  /** The eras that have files, in order. */
  public List<Era> eras() throws IOException {
    return hours().stream().map(LogFile::era).distinct().toList();
  }

  List<String> hours() throws IOException {
    return files.list(folder + Repository.LOG).stream()
        .filter(entry -> entry.isDirectory() && LogFile.isHour(entry.name()))
        .map(RepositoryFiles.Entry::name)
        .toList();
  }

  List<LogFile> hour(String name) throws IOException {
    List<LogFile> found = new ArrayList<>();
    forEach(name, (file, entry) -> found.add(file));
    return found;
  }

  /** The file that reaches furthest; empty if there is none. */
  public Optional<LogFile> newest() throws IOException {
    return newest(file -> true);
  }

  /**
   * Where archiving must resume. That is the end of the archive, unless one of several concurrent
   * writes has failed and left a hole that the caller's log can still fill.
   *
   * @param logStart the first entry that the caller's log has
   * @return a run whose end is the entry before the one to write next; empty if there is no file
   */
  public Optional<LogRun> resumePoint(long logStart) throws IOException {
    List<String> hours = hours();
    List<LogFile> found = new ArrayList<>();
    for (int i = hours.size() - 1; i >= 0 && found.size() < RECENT_FILES; i--) {
      found.addAll(hour(hours.get(i)));
    }
    if (found.isEmpty()) {
      return Optional.empty();
    }
    found.sort(Comparator.comparingLong(LogFile::last).thenComparingLong(LogFile::millis));
    List<LogFile> recent = found.subList(Math.max(0, found.size() - RECENT_FILES), found.size());
    long after = Math.max(recent.get(0).last(), logStart - 1);
    return Optional.of(LogRun.of(recent, Math.min(after, recent.get(recent.size() - 1).last())));
  }

  /**
   * The last archived entry; empty if there is none.
   *
   * @throws MetadataException as {@link #read}
   */
  public Optional<ArchivedEntry> lastEntry() throws IOException {
    AtomicReference<ArchivedEntry> last = new AtomicReference<>();
    newest(LogFile::hasEntries).ifPresent(file -> read(file, last::set));
    return Optional.ofNullable(last.get());
  }

  private Optional<LogFile> newest(Predicate<LogFile> wanted) throws IOException {
    List<String> hours = hours();
    Optional<LogFile> newest = Optional.empty();
    for (int i = hours.size() - 1; i >= 0 && newest.isEmpty(); i--) {
      newest = hour(hours.get(i)).stream().filter(wanted).reduce(LogArchive::further);
    }
    return newest;
  }

  private static LogFile further(LogFile one, LogFile other) {
    return other.last() > one.last()
            || (other.last() == one.last() && other.millis() > one.millis())
        ? other
        : one;
  }

  /**
   * Writes entries that follow each other, or none, which says that nothing else had come.
   *
   * @param first index of the first one, or of the next one to come
   * @param millis cluster time of the last one
   * @param era of all of them
   */
  public LogFile write(List<ArchivedEntry> entries, long first, long millis, Era era)
      throws IOException {
    ByteArrayOutputStream plain =
        new ByteArrayOutputStream(
            entries.stream().mapToInt(entry -> entry.getSerializedSize() + Integer.BYTES).sum());
    for (ArchivedEntry entry : entries) {
      entry.writeDelimitedTo(plain);
    }
    byte[] packed = ChunkCodec.packLog(plain.toByteArray(), plain.size());
    LogFile file = new LogFile(first, first + entries.size() - 1, millis, Sha256.of(packed), era);
    files.create(folder + file.path(), packed);
    return file;
  }

  /**
   * Hands over the entries of a file in their order.
   *
   * @throws MetadataException CORRUPT, naming the file, if it is missing or damaged; UNAVAILABLE if
   *     it cannot be read now
   */
  public void read(LogFile file, Sink sink) {
    String path = folder + file.path();
    Optional<byte[]> content = content(path);
    try {
      byte[] packed =
          content.orElseThrow(() -> new IOException("it was deleted, possibly by pruning"));
      if (!Sha256.of(packed).equals(file.digest())) {
        throw new IOException("its SHA-256 does not match its name");
      }
      parse(file, packed, sink);
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.CORRUPT,
              "The archived log is damaged: "
                  + files.place(path)
                  + ": "
                  + IoErrors.text(e)
                  + "; the file covers entries "
                  + file.first()
                  + " to "
                  + file.last(),
              e)
          .with("file", files.place(path));
    }
  }

  /** Fails unless the content has exactly the entries that the name of the file says. */
  static void parse(LogFile file, byte[] packed, Sink sink) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(ChunkCodec.unpack(packed));
    long next = file.first();
    while (!in.isAtEnd()) {
      ArchivedEntry entry = ArchivedEntry.parseFrom(in.readByteArray());
      if (entry.getIndex() != next++) {
        throw new IOException("it contains entry " + entry.getIndex() + " out of sequence");
      }
      sink.entry(entry);
    }
    if (next != file.last() + 1) {
      throw new IOException("it ends before entry " + file.last());
    }
  }

  private Optional<byte[]> content(String path) {
    try {
      return ListedFile.read(files, path);
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE, "The archived log cannot be read: " + IoErrors.text(e), e)
          .with("file", files.place(path));
    }
  }

  /** Cluster time of an entry, or 0 if it has none or was fenced. */
  public static long millis(ArchivedEntry entry) throws InvalidProtocolBufferException {
    JournalEntry decoded = EntryCodec.decode(entry.getRecords().asReadOnlyByteBuffer());
    return new TermFence().isStale(decoded.getPlannedTerm(), entry.getTerm())
        ? 0
        : decoded.getClusterMillis();
  }
}
