package io.cadastre.server.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.server.model.BucketCall.Kind;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Draws the calls and the outside writes in one directory of a bucket. Names, sizes and contents
 * come from small sets, so the objects of different writers are often equal in some or all of them.
 */
final class BucketWorkload {
  private static final List<String> TABLES = List.of("a", "a-b", "b", "c", "d");
  private static final List<String> FILES = List.of("0.f", "1.f", "2.f", "p/0.f", "p/1.f");
  private static final int FILLED_TABLES = 3;

  /** A file of this size is renamed in steps and in parts. */
  private static final long LARGE_BYTES = 1_100L << 20;

  private enum Action {
    RENAME_DIRECTORY,
    RENAME_FILE,
    REPLACE_FILE,
    DELETE,
    DELETE_TREE
  }

  private final List<Action> actions = new ArrayList<>(List.of(Action.RENAME_DIRECTORY));
  private final MemoryBucket bucket;
  private final Dice dice;
  private final String root;

  /** How many objects have the same bytes. Nearly all do if two attempts of a task write them. */
  private final int equalPercent;

  private boolean hasObstacles;

  BucketWorkload(MemoryBucket bucket, Dice dice, String root) {
    this.bucket = bucket;
    this.dice = dice;
    this.root = root;
    this.equalPercent = dice.oneOf(40, 80);
    // Each directory omits some actions, so that a frequent failure does not hide a rare one.
    Arrays.stream(Action.values()).filter(action -> dice.chance(50)).forEach(actions::add);
  }

  void fill() {
    bucket.write(root + "/", new byte[0]);
    for (String table : TABLES.subList(0, FILLED_TABLES)) {
      if (dice.chance(30)) {
        bucket.write(root + "/" + table + "/", new byte[0]);
      }
      for (String file : FILES) {
        if (dice.chance(70)) {
          write(root + "/" + table + "/" + file);
        }
      }
    }
  }

  /** Whether the bucket may refuse to copy or delete an object of this directory. */
  boolean hasObstacles() {
    return hasObstacles;
  }

  /** A call that usually makes sense for the bucket as it is now. */
  BucketCall call(String mount) {
    String file = existingFile();
    String directory = parent(file);
    return switch (dice.from(actions)) {
      case RENAME_DIRECTORY -> rename(mount, dice.chance(15), directory, freeTable());
      case REPLACE_FILE -> rename(mount, true, file, existingFile());
      case RENAME_FILE -> rename(mount, dice.chance(30), file, parent(existingFile()) + "/3.f");
      case DELETE -> new BucketCall(mount, Kind.DELETE, dice.chance(80) ? file : directory, "");
      case DELETE_TREE ->
          new BucketCall(
              mount, dice.chance(80) ? Kind.DELETE_CHECKED : Kind.DELETE_UNCHECKED, directory, "");
    };
  }

  /** A call through another mount, which often has the first call's destination. */
  BucketCall rival(String mount, BucketCall first) {
    if (!first.renames() || dice.chance(25)) {
      return call(mount);
    }
    String source = isFile(first.path()) ? existingFile() : parent(existingFile());
    return rename(mount, first.kind() == Kind.REPLACE, source, first.destination());
  }

  private BucketCall rename(String mount, boolean replaces, String source, String destination) {
    return BucketCall.covers(destination, source)
        ? call(mount)
        : new BucketCall(mount, replaces ? Kind.REPLACE : Kind.RENAME, source, destination);
  }

  /** Another program writes or deletes an object that a call concerns. */
  void interfere(BucketCall call) {
    String path = call.renames() && dice.chance(65) ? call.destination() : call.path();
    String key = isFile(path) ? path : path + "/" + dice.from(FILES);
    if (dice.chance(20)) {
      bucket.remove(key);
    } else {
      write(key);
    }
  }

  private String existingFile() {
    List<String> files =
        bucket.objects(root + "/").keySet().stream().filter(BucketWorkload::isFile).toList();
    return files.isEmpty() ? root + "/a/0.f" : dice.from(files);
  }

  /** Prefers a name without files, which may be an empty directory. */
  private String freeTable() {
    List<String> tables = TABLES.stream().map(table -> root + "/" + table).toList();
    List<String> free =
        tables.stream()
            .filter(table ->
                bucket.objects(table + "/").keySet().stream().noneMatch(BucketWorkload::isFile))
            .toList();
    return dice.from(free.isEmpty() || dice.chance(10) ? tables : free);
  }

  private static boolean isFile(String path) {
    return path.endsWith(".f");
  }

  private static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }

  private void write(String key) {
    String text = dice.chance(equalPercent) ? "x" : dice.oneOf("y", "y", "zz", "");
    if (dice.chance(10)) {
      bucket.writeLarge(key, text, LARGE_BYTES, Map.of());
    } else if (dice.chance(25)) {
      uploadInParts(key, text);
    } else {
      bucket.write(key, text.getBytes(UTF_8));
    }
    if (dice.chance(4)) {
      bucket.archive(key);
      hasObstacles = true;
    } else if (dice.chance(2)) {
      bucket.faults().denyDelete(key);
      hasObstacles = true;
    }
  }

  private void uploadInParts(String key, String text) {
    String created = new String(send("POST", key, Map.of("uploads", ""), "").body(), UTF_8);
    String id = created.split("</?UploadId>", -1)[1];
    String etag =
        send("PUT", key, Map.of("uploadId", id, "partNumber", "1"), text).headers().get("etag");
    String part = "<Part><PartNumber>1</PartNumber><ETag>" + etag + "</ETag></Part>";
    send(
        "POST",
        key,
        Map.of("uploadId", id),
        "<CompleteMultipartUpload>" + part + "</CompleteMultipartUpload>");
  }

  private Answer send(String method, String key, Map<String, String> query, String body) {
    Map<String, String> headers = Map.of("x-amz-server-side-encryption", "AES256");
    Answer answer = bucket.answer(new Request(method, key, query, headers, body.getBytes(UTF_8)));
    if (answer.status() != 200) {
      throw new IllegalStateException(
          "Cannot upload " + key + ": " + new String(answer.body(), UTF_8));
    }
    return answer;
  }
}
