package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.net.URLDecoder;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a {@link MemoryBucket} respond as the XML API of Google Cloud Storage does, by its
 * documentation and its users' reports. It was never compared with the service.
 *
 * <ul>
 *   <li>Conditions apply only to reads, and there is no batch delete, part copy or tag.
 *   <li>A listing has its own XML namespace, generations, no storage class and encoded slashes. A
 *       page may be shorter than requested.
 *   <li>The ETag of a composite object, here one named {@code *.composite}, is no MD5.
 *   <li>HEAD of a gzip-encoded object has no length, and a weak ETag.
 * </ul>
 */
public final class GoogleBucket implements MemoryS3.Between {
  private static final int MAX_PAGE_KEYS = 40;
  private static final Pattern NAME = Pattern.compile("<(Key|Prefix)>([^<]*)");

  private static final Pattern OBJECT =
      Pattern.compile("(<Key>([^<]*)</Key>.*?<LastModified>)([^<]*)</LastModified>");

  public final MemoryBucket bucket;

  /** When the metadata of objects was last changed, by key. Only a listing shows that time. */
  public final Map<String, Instant> updated = new ConcurrentHashMap<>();

  public GoogleBucket() {
    this(InstantSource.system());
  }

  public GoogleBucket(InstantSource clock) {
    bucket = new MemoryBucket(false, 404, clock);
  }

  private String generation(String key) {
    return bucket
        .object(key)
        .map(object ->
            object.modified().getEpochSecond() + Integer.toUnsignedString(object.etag().hashCode()))
        .orElse("1");
  }

  private String withGeneration(MatchResult object) {
    String key = URLDecoder.decode(object.group(2), UTF_8);
    return Matcher.quoteReplacement(
        object.group(1)
            + Objects.toString(updated.get(key), object.group(3))
            + "</LastModified><Generation>"
            + generation(key)
            + "</Generation>");
  }

  @Override
  public Answer pass(Request request, Supplier<Answer> store) {
    Answer answer =
        switch (request.operation()) {
          case LIST_OBJECTS -> list(request);
          case HEAD_OBJECT -> head(request, store.get());
          case DELETE_OBJECTS, COPY_PART, GET_TAGS, PUT_TAGS -> Answer.error(501, "NotImplemented");
          default -> store.get();
        };
    Map<String, String> headers = new HashMap<>(answer.headers());
    headers.put("Server", "UploadServer");
    headers.put("X-GUploader-UploadID", "ADPycd");
    return new Answer(answer.status(), headers, answer.body());
  }

  private Answer list(Request request) {
    Map<String, String> query = new HashMap<>(request.query());
    int maxKeys = Integer.parseInt(query.getOrDefault("max-keys", "1000"));
    query.put("max-keys", Integer.toString(Math.min(maxKeys, MAX_PAGE_KEYS)));
    Answer plain = bucket.answer(new Request("GET", "", query, request.headers(), request.body()));
    String page =
        NAME.matcher(
                OBJECT.matcher(new String(plain.body(), UTF_8)).replaceAll(this::withGeneration))
            .replaceAll(name ->
                Matcher.quoteReplacement(name.group().replace("/", "%2F").replace("+", "%20")))
            .replace(
                "<ListBucketResult>",
                "<?xml version='1.0' encoding='UTF-8'?>"
                    + "<ListBucketResult xmlns='http://doc.s3.amazonaws.com/2006-03-01'>")
            .replaceAll("(\\.composite</Key>.*?<ETag>\")([0-9a-f]{12})[0-9a-f]*", "$1-C$2EAE=")
            .replaceAll("<StorageClass>[^<]*</StorageClass>", "");
    return Answer.of(plain.status(), page);
  }

  private Answer head(Request request, Answer plain) {
    Map<String, String> headers = new HashMap<>(plain.headers());
    headers.put("x-goog-generation", generation(request.key()));
    if (request.key().endsWith(".composite")) {
      headers.computeIfPresent("etag", (name, etag) -> "\"-C" + etag.substring(1, 13) + "EAE=\"");
    }
    if (headers.remove("content-encoding", "gzip")) {
      headers.put("x-goog-stored-content-length", headers.remove("content-length"));
      headers.put("etag", "W/" + headers.get("etag"));
    }
    return new Answer(plain.status(), headers, plain.body());
  }
}
