package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Makes a {@link MemoryBucket} respond as Apache Ozone 2.2.0 does for the layout
 * FILE_SYSTEM_OPTIMIZED. Each directory is stored as a marker. Unlike Ozone, it lists by key, but
 * never reveals that to a probe.
 */
public final class DirectoryBucket implements MemoryS3.Between {
  private static final Answer INTERNAL_ERROR = Answer.error(500, "InternalError");

  private final MemoryBucket bucket;

  public DirectoryBucket(MemoryBucket bucket) {
    this.bucket = bucket;
  }

  /** Creates files, which contain their keys, and directories, as another program would. */
  public synchronized void write(String... keys) {
    for (String key : keys) {
      createDirectories(key);
      if (!key.endsWith("/")) {
        bucket.write(key, key.getBytes(UTF_8));
      }
    }
  }

  private void createDirectories(String key) {
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      if (!exists(key.substring(0, slash + 1))) {
        bucket.write(key.substring(0, slash + 1), new byte[0]);
      }
    }
  }

  @Override
  public synchronized Answer pass(Request request, Supplier<Answer> store) {
    Answer answer = serve(request);
    Map<String, String> headers = new HashMap<>(answer.headers());
    // As behind a proxy, which names itself.
    headers.put("Server", "nginx");
    headers.put("x-amz-request-id", UUID.randomUUID().toString());
    headers.put("x-amz-id-2", "h7Qk2ZpLw0");
    return new Answer(answer.status(), headers, answer.body());
  }

  /** Responds as behind a proxy that passes on nothing that identifies the server. */
  public synchronized Answer serve(Request request) {
    String key = request.key();
    return switch (request.operation()) {
      case LIST_OBJECTS -> list(request);
      case HEAD_OBJECT -> key.contains(":") ? INTERNAL_ERROR : head(request);
      case PUT_OBJECT -> key.endsWith("/") ? createDirectory(key) : writeFile(request);
      case COPY_OBJECT, CREATE_UPLOAD, COMPLETE_UPLOAD -> writeFile(request);
      case DELETE_OBJECT -> delete(key);
      case DELETE_OBJECTS -> deleteTrees(request);
      default -> bucket.answer(request);
    };
  }

  /** A prefix that names a directory selects only that directory. */
  private Answer list(Request request) {
    Map<String, String> query = new HashMap<>(request.query());
    String prefix = query.getOrDefault("prefix", "");
    if (!query.containsKey("delimiter") && exists(prefix + "/")) {
      query.put("prefix", prefix + "/");
    }
    if (!query.containsKey("delimiter")) {
      query.computeIfPresent("start-after", (name, start) -> start.replaceAll("\\.~$", "0"));
    }
    Answer page = bucket.answer(new Request("GET", "", query, request.headers(), request.body()));
    return Answer.of(
        page.status(),
        new String(page.body(), UTF_8)
            .replaceAll("(/</Key><LastModified>[^<]*</LastModified>)<ETag>[^<]*</ETag>", "$1"));
  }

  private Answer head(Request request) {
    if (!request.key().endsWith("/") || !exists(request.key())) {
      return bucket.answer(withoutSlash(request));
    }
    Answer marker = bucket.answer(request);
    Map<String, String> headers = new HashMap<>(marker.headers());
    headers.remove("etag");
    return new Answer(marker.status(), headers, marker.body());
  }

  private Answer createDirectory(String key) {
    if (isBelowFile(key)) {
      return Answer.error(409, "Conflict");
    }
    createDirectories(key);
    return Answer.of(200, "");
  }

  private Answer writeFile(Request request) {
    String name = name(request.key());
    if (name.contains(":") || isBelowFile(name) || exists(name + "/")) {
      return INTERNAL_ERROR;
    }
    createDirectories(name);
    return bucket.answer(withoutSlash(request));
  }

  /** Reports success also for a directory that is not empty, and so stays. */
  private Answer delete(String key) {
    bucket.remove(name(key));
    if (bucket.objects(name(key) + "/").size() == 1) {
      bucket.remove(name(key) + "/");
    }
    return Answer.of(204, "");
  }

  private Answer deleteTrees(Request request) {
    for (Map<String, String> object : BucketWire.parse(request.body(), "Object")) {
      String name = name(object.get("Key"));
      bucket.remove(name);
      bucket.objects(name + "/").keySet().forEach(bucket::remove);
    }
    return BucketWire.document("DeleteResult");
  }

  private boolean isBelowFile(String key) {
    int slash = key.lastIndexOf('/');
    return slash >= 0 && (exists(key.substring(0, slash)) || isBelowFile(key.substring(0, slash)));
  }

  private boolean exists(String key) {
    return bucket.object(key).isPresent();
  }

  private static String name(String key) {
    return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
  }

  private static Request withoutSlash(Request request) {
    return new Request(
        request.method(), name(request.key()), request.query(), request.headers(), request.body());
  }
}
