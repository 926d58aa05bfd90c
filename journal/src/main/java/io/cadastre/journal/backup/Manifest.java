package io.cadastre.journal.backup;

import io.cadastre.core.json.Json;
import io.cadastre.core.json.JsonReader;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.Family;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * What a backup holds, and of what: one file of JSON, written when all else is there. Pure.
 *
 * @param id its name among the backups of its cluster
 * @param createdMillis its date: cluster time, or the clock of the machine that made it; see {@link
 *     BackupOrder}
 * @param source whose state it is, and of when
 * @param hash of all rows but those of `state`
 * @param confirmedBy members that had the same hash; empty if nobody was asked
 * @param state rows of the family `state`, key to value, both hexadecimal
 * @param format of the backup's files; see {@link #formatAt}
 * @param chunks in format 1, all chunks in the order of their rows; empty in format 2
 * @param chunkLists in format 2, the files that list the chunks, in order
 */
public record Manifest(
    String id,
    long createdMillis,
    Source source,
    StateHash hash,
    List<String> confirmedBy,
    Map<String, String> state,
    int format,
    List<Chunk> chunks,
    List<ChunkList> chunkLists) {
  /** The newest backup format that this release reads and writes. */
  public static final int FORMAT = 2;

  private static final String LZ4 = "lz4";
  private static final String NONE = "none";
  private static final HexFormat HEX = HexFormat.of();
  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

  /**
   * Whose state it is, and of when.
   *
   * @param release that made the backup
   * @param node the master whose store was read
   * @param groupId the Raft group, which names the folder
   * @param clusterMillis cluster time
   */
  public record Source(
      String release,
      String node,
      String clusterId,
      String groupId,
      long epoch,
      long formatLevel,
      long term,
      long raftIndex,
      long stateIndex,
      long clusterMillis) {}

  /**
   * One file of rows.
   *
   * @param id SHA-256 of the file
   * @param bytes of the file
   * @param plainBytes unpacked
   * @param family that all its rows are of
   * @param firstKey hexadecimal
   */
  public record Chunk(
      String id, long bytes, long plainBytes, long rows, Family family, String firstKey) {}

  /**
   * One file that lists chunks.
   *
   * @param id SHA-256 of the file
   * @param chunks how many it lists
   * @param bytes of these chunks
   * @param plainBytes of these chunks, unpacked
   */
  public record ChunkList(String id, long chunks, long bytes, long plainBytes) {}

  /** Thrown for a manifest that a later release has written. */
  static final class NewerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NewerException(String message) {
      super(message);
    }
  }

  public Manifest {
    confirmedBy = List.copyOf(confirmedBy);
    chunks = List.copyOf(chunks);
    chunkLists = List.copyOf(chunkLists);
    state = new TreeMap<>(state);
  }

  /** A manifest of format 1. */
  public Manifest(
      String id,
      long createdMillis,
      Source source,
      StateHash hash,
      List<String> confirmedBy,
      Map<String, String> state,
      List<Chunk> chunks) {
    this(id, createdMillis, source, hash, confirmedBy, state, 1, chunks, List.of());
  }

  /**
   * The format in which a cluster at this level is backed up. Until all masters are upgraded, an
   * older one may lead, and must be able to read, prune and restore every backup.
   */
  static int formatAt(long formatLevel) {
    return formatLevel >= OldLevels.BACKUP_FORMAT_2 ? 2 : 1;
  }

  /** A name that shows the date and the state index. */
  static String id(long createdMillis, long stateIndex) {
    return SECOND.format(Instant.ofEpochMilli(createdMillis).atOffset(ZoneOffset.UTC))
        + "-"
        + stateIndex;
  }

  /** When a backup of this name was made, to the second; 0 if it is no name of one. */
  static long createdMillis(String id) {
    try {
      String second = id.substring(0, Math.max(0, id.indexOf('-')));
      return LocalDateTime.parse(second, SECOND).toInstant(ZoneOffset.UTC).toEpochMilli();
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  /** State index of a backup of this name; -1 if it does not say. */
  public static long stateIndex(String id) {
    try {
      return Long.parseLong(id.substring(id.indexOf('-') + 1));
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  Manifest withoutChunks() {
    return new Manifest(
        id, createdMillis, source, hash, confirmedBy, state, format, List.of(), List.of());
  }

  Manifest createdAt(long millis) {
    return new Manifest(
        id(millis, source.stateIndex()),
        millis,
        source,
        hash,
        confirmedBy,
        state,
        format,
        chunks,
        chunkLists);
  }

  /** The number of its chunks, in any format. */
  public long chunkCount() {
    return sum(chunk -> 1, ChunkList::chunks);
  }

  /** Bytes of all its chunks; other backups may need the same ones. */
  public long bytes() {
    return sum(Chunk::bytes, ChunkList::bytes);
  }

  /** Bytes of all rows. */
  public long plainBytes() {
    return sum(Chunk::plainBytes, ChunkList::plainBytes);
  }

  private long sum(ToLongFunction<Chunk> ofChunk, ToLongFunction<ChunkList> ofList) {
    return chunks.stream().mapToLong(ofChunk).sum() + chunkLists.stream().mapToLong(ofList).sum();
  }

  String toJson() {
    Json json =
        Json.object()
            .put("format", format)
            .put("id", id)
            .time("created", createdMillis)
            .put("release", source.release())
            .put("node", source.node())
            .put("clusterId", source.clusterId())
            .put("groupId", source.groupId())
            .put("epoch", source.epoch())
            .put("formatLevel", source.formatLevel())
            .put("term", source.term())
            .put("raftIndex", source.raftIndex())
            .put("stateIndex", source.stateIndex())
            .time("clusterTime", source.clusterMillis())
            .put("stateHash", hash.hash())
            .put("rows", hash.rows())
            .put("confirmedBy", confirmedBy)
            .put("codec", LZ4)
            .put("encryption", NONE)
            .put("state", state);
    return (format == 1
            ? json.putAll("chunks", chunks, Manifest::toJson)
            : json.putAll("chunkLists", chunkLists, Manifest::toJson))
        + "\n";
  }

  /** The content of a chunk list. */
  static String listJson(List<Chunk> chunks) {
    return Json.object().putAll("chunks", chunks, Manifest::toJson) + "\n";
  }

  private static Json toJson(ChunkList list) {
    return Json.object()
        .put("id", list.id())
        .put("chunks", list.chunks())
        .put("bytes", list.bytes())
        .put("plainBytes", list.plainBytes());
  }

  static Json toJson(Chunk chunk) {
    return Json.object()
        .put("id", chunk.id())
        .put("bytes", chunk.bytes())
        .put("plainBytes", chunk.plainBytes())
        .put("rows", chunk.rows())
        .put("family", chunk.family().storedName())
        .put("firstKey", chunk.firstKey());
  }

  /**
   * Reads one.
   *
   * @throws NewerException if a later release wrote it
   * @throws IllegalArgumentException if it is no manifest
   */
  static Manifest of(String json) {
    Members members = Members.of(JsonReader.read(json));
    long format = members.number("format");
    String release = members.text("release");
    if (format > FORMAT
        || !members.text("codec").equals(LZ4)
        || !members.text("encryption").equals(NONE)) {
      throw new NewerException(release);
    }
    Map<String, String> state = new TreeMap<>();
    Members.of(members.value("state", Map.class))
        .all()
        .forEach((key, value) -> state.put(hex(key), hex(String.valueOf(value))));
    return new Manifest(
        members.text("id"),
        members.number("createdMillis"),
        new Source(
            release,
            members.text("node"),
            members.text("clusterId"),
            members.text(members.all().containsKey("groupId") ? "groupId" : "clusterId"),
            members.number("epoch"),
            members.number("formatLevel"),
            members.number("term"),
            members.number("raftIndex"),
            members.number("stateIndex"),
            members.numberOr0("clusterTimeMillis")),
        new StateHash(hash(members.text("stateHash")), members.number("rows")),
        members.list("confirmedBy").stream().map(String::valueOf).toList(),
        state,
        format == 2 ? 2 : 1,
        format == 2 ? List.of() : chunks(members, release),
        format == 2 ? chunkLists(members) : List.of());
  }

  /**
   * Reads a chunk list, and fails as {@link #of} does.
   *
   * @param release that made the backup
   */
  static List<Chunk> chunksOf(String json, String release) {
    return chunks(Members.of(JsonReader.read(json)), release);
  }

  private static List<Chunk> chunks(Members members, String release) {
    List<Chunk> chunks = new ArrayList<>();
    for (Object element : members.list("chunks")) {
      Members chunk = Members.of(element);
      chunks.add(
          new Chunk(
              hash(chunk.text("id")),
              chunk.number("bytes"),
              chunk.number("plainBytes"),
              chunk.number("rows"),
              family(chunk.text("family"), release),
              chunk.text("firstKey")));
    }
    return chunks;
  }

  private static List<ChunkList> chunkLists(Members members) {
    return members.list("chunkLists").stream()
        .map(Members::of)
        .map(list ->
            new ChunkList(
                hash(list.text("id")),
                list.number("chunks"),
                list.number("bytes"),
                list.number("plainBytes")))
        .toList();
  }

  static boolean isHash(String text) {
    return SHA256.matcher(text).matches();
  }

  private static String hash(String text) {
    if (!isHash(text)) {
      throw new IllegalArgumentException("not a SHA-256 hash: " + text);
    }
    return text;
  }

  private static String hex(String text) {
    HEX.parseHex(text);
    return text;
  }

  private static Family family(String name, String release) {
    for (Family family : Family.values()) {
      if (family.storedName().equals(name)) {
        return family;
      }
    }
    throw new NewerException(release);
  }

  /** Members of a JSON object, each of the kind that is expected. */
  private record Members(Map<String, Object> all) {
    static Members of(Object value) {
      Map<String, Object> all = new TreeMap<>();
      if (value instanceof Map<?, ?> map) {
        map.forEach((name, member) -> all.put(String.valueOf(name), member));
      }
      return new Members(all);
    }

    <T> T value(String name, Class<T> type) {
      Object value = all.get(name);
      if (!type.isInstance(value)) {
        throw new IllegalArgumentException("the field " + name + " is missing or invalid");
      }
      return type.cast(value);
    }

    String text(String name) {
      return value(name, String.class);
    }

    long number(String name) {
      long number = value(name, Long.class);
      if (number < -1) {
        throw new IllegalArgumentException("the field " + name + " is negative");
      }
      return number;
    }

    long numberOr0(String name) {
      return all.get(name) == null ? 0 : number(name);
    }

    List<?> list(String name) {
      return value(name, List.class);
    }
  }
}
