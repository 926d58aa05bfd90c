package io.cadastre.ufs.s3;

import io.cadastre.core.json.JsonReader;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StorePlace;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses a bucket's event notifications: those of S3, MinIO and Ceph, also in an SNS envelope, and
 * those of EventBridge. Stateless.
 */
final class Notification {
  private static final String TEST = "s3:TestEvent";
  private static final String KEY = "key";
  private static final int MAX_ENVELOPES = 3;

  /** Ceph calls the changes from another zone ObjectSynced or Replication. */
  private static final Pattern REMOVAL =
      Pattern.compile("ObjectRemoved|Expiration|Object Deleted|(ObjectSynced|Replication):Delet");

  private static final Pattern CREATION =
      Pattern.compile("Created|(ObjectSynced|Replication):Create");

  private Notification() {}

  /**
   * Something has happened to an object.
   *
   * @param path its key as a path, or as much of that as can be one
   * @param fileOnly whether the path is the whole key, and the event says what became of it
   */
  record Told(String bucket, String path, Scope scope, boolean fileOnly) {
    /** The change in the bucket of this name at an endpoint. */
    StoreEvents.Change at(String endpoint) {
      return new StoreEvents.Change(
          new StorePlace(BucketIdentity.realm(endpoint, bucket), path), scope, fileOnly);
    }
  }

  /**
   * The objects that a message tells of; none for a test.
   *
   * @throws IllegalArgumentException if it is of another form: what it told of is not known
   */
  static Set<Told> read(String message) {
    Object read = JsonReader.read(message);
    for (int i = 0; i < MAX_ENVELOPES; i++) {
      Map<?, ?> body = object(read, "the message");
      if (body.get("Records") instanceof List<?> records) {
        Set<Told> told = new LinkedHashSet<>();
        records.forEach(record -> told.addAll(record(object(record, "a record"))));
        return told;
      } else if (TEST.equals(body.get("Event"))) {
        return Set.of();
      } else if (body.get("detail") instanceof Map<?, ?> detail) {
        return bothWays(detail, String.valueOf(body.get("detail-type")));
      } else if (body.get("Message") instanceof String inner) {
        read = JsonReader.read(inner);
      } else {
        break;
      }
    }
    throw new IllegalArgumentException("it is not an S3 event notification");
  }

  /** S3 and MinIO encode the key like a form, with a plus sign for a space. Ceph does not. */
  private static Set<Told> record(Map<?, ?> record) {
    Map<?, ?> s3 = object(record.get("s3"), "s3");
    String event = String.valueOf(record.get("eventName"));
    String key = keyOf(s3);
    return switch (String.valueOf(record.get("eventSource"))) {
      case "aws:s3", "minio:s3" -> told(s3, URLDecoder.decode(key, StandardCharsets.UTF_8), event);
      case "ceph:s3" -> told(s3, key, event);
      default -> bothWays(s3, event);
    };
  }

  /** For EventBridge and unknown senders: a key that looks encoded may or may not be. */
  private static Set<Told> bothWays(Map<?, ?> s3, String event) {
    String key = keyOf(s3);
    Set<Told> told = new LinkedHashSet<>();
    told.addAll(told(s3, key, event));
    try {
      told.addAll(told(s3, URLDecoder.decode(key, StandardCharsets.UTF_8), event));
    } catch (IllegalArgumentException e) {
      // It was not encoded.
    }
    return told;
  }

  private static String keyOf(Map<?, ?> s3) {
    return text(object(s3.get("object"), "object").get(KEY), KEY);
  }

  /**
   * An event that is neither a creation nor a removal may still have removed the object and its
   * directories.
   */
  private static Set<Told> told(Map<?, ?> s3, String key, String event) {
    String bucket = text(object(s3.get("bucket"), "bucket").get("name"), "name");
    String path = path(key);
    boolean removed = REMOVAL.matcher(event).find();
    boolean created = !removed && CREATION.matcher(event).find();
    Told entry =
        new Told(
            bucket,
            path,
            created ? Scope.ENTRY : Scope.REMOVED,
            (created || removed) && path.equals(key));
    if (key.equals(path) || (!path.isEmpty() && key.equals(path + "/"))) {
      return Set.of(entry);
    }
    // Only a listing shows a key that is not a path.
    Told entries = new Told(bucket, path, Scope.ENTRIES, false);
    return created ? Set.of(entries) : new LinkedHashSet<>(List.of(entries, entry));
  }

  /**
   * As much of a key as is a path, which is always short enough to be journaled. A slash at its end
   * stands for a directory.
   */
  static String path(String key) {
    StringBuilder path = new StringBuilder();
    int bytes = 0;
    for (String name : key.split("/")) {
      bytes += 1 + name.getBytes(StandardCharsets.UTF_8).length;
      if (bytes > NamespacePath.MAX_PATH_BYTES || !NamespacePath.isValidComponent(name)) {
        break;
      }
      path.append(path.isEmpty() ? "" : "/").append(name);
    }
    return path.toString();
  }

  private static Map<?, ?> object(Object value, String what) {
    if (value instanceof Map<?, ?> object) {
      return object;
    }
    throw new IllegalArgumentException(what + " is not a JSON object");
  }

  private static String text(Object value, String what) {
    if (value instanceof String text && !text.isEmpty()) {
      return text;
    }
    throw new IllegalArgumentException("its " + what + " is missing");
  }
}
