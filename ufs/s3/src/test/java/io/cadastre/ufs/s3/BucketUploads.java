package io.cadastre.ufs.s3;

import static io.cadastre.ufs.s3.BucketWire.document;
import static io.cadastre.ufs.s3.BucketWire.element;
import static io.cadastre.ufs.s3.BucketWire.field;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The multipart uploads of a {@link MemoryBucket}. An object gets its attributes and its time from
 * the request that created the upload, and inherits nothing from the source of a part.
 */
final class BucketUploads {
  private static final long MIN_PART_BYTES = 5L << 20;
  private static final long MAX_PART_BYTES = 5L << 30;
  private static final int MAX_PARTS = 10_000;

  private final Map<String, Upload> uploads = new LinkedHashMap<>();
  private final Map<String, Completion> completions = new LinkedHashMap<>();
  private final BucketObjects objects;
  private int lastId;

  private record Upload(
      String key, Instant created, StoredAttributes attributes, Map<Integer, StoredObject> parts) {}

  private record Completion(Request request, Instant due, CompletableFuture<Answer> answer) {}

  BucketUploads(BucketObjects objects) {
    this.objects = objects;
  }

  List<String> keys() {
    return uploads.values().stream().map(Upload::key).toList();
  }

  Answer create(Request request) {
    String id = "upload-" + ++lastId;
    Instant now = objects.now().truncatedTo(ChronoUnit.SECONDS);
    uploads.put(
        id, new Upload(request.key(), now, objects.requestedAttributes(request), new HashMap<>()));
    return document("InitiateMultipartUploadResult", field("UploadId", id));
  }

  Answer list(Request request) {
    StringBuilder entries = new StringBuilder();
    uploads.forEach((id, upload) -> {
      if (upload.key().startsWith(request.query().getOrDefault("prefix", ""))) {
        entries.append(
            element(
                "Upload",
                field("Key", upload.key()),
                field("UploadId", id),
                field("Initiated", BucketWire.XML_DATE.format(upload.created()))));
      }
    });
    return document("ListMultipartUploadsResult", field("IsTruncated", false), entries);
  }

  Answer uploadPart(Request request) {
    return BucketWrites.written(addPart(request, StoredBytes.of(request.body())));
  }

  Answer copyPart(Request request, StoredBytes content) {
    return BucketWrites.copied("CopyPartResult", addPart(request, content));
  }

  /** The bytes that an UploadPartCopy reads. */
  static StoredBytes rangeOf(Request request, StoredBytes content) {
    String range = request.header("x-amz-copy-source-range");
    if (range != null) {
      String[] bounds = range.split("[=-]", 3);
      long start = Long.parseLong(bounds[1]);
      long last = Long.parseLong(bounds[2]);
      if (last < start || last >= content.size()) {
        throw new BucketError(400, "InvalidArgument");
      }
      return content.slice(start, last + 1);
    }
    return content;
  }

  private StoredObject addPart(Request request, StoredBytes content) {
    Upload upload = upload(request);
    int number = Integer.parseInt(request.query().get("partNumber"));
    if (number > MAX_PARTS || content.size() > MAX_PART_BYTES) {
      throw new BucketError(400, "InvalidRequest");
    }
    StoredObject part = objects.create(content, upload.attributes());
    upload.parts().put(number, part);
    return part;
  }

  /** An abort wins against a completion that is still running. */
  Answer abort(Request request) {
    upload(request);
    uploads.remove(id(request));
    return Answer.of(204, "");
  }

  /** Starts a completion, or joins the one that is running. */
  CompletableFuture<Answer> complete(Request request, Duration delay) {
    upload(request);
    Instant now = objects.now();
    Completion completion =
        completions.computeIfAbsent(
            id(request), id -> new Completion(request, now.plus(delay), new CompletableFuture<>()));
    finishDueBy(now);
    return completion.answer();
  }

  void finishDueBy(Instant time) {
    for (Completion completion : List.copyOf(completions.values())) {
      // An observer that reads the bucket may have finished this completion already.
      if (!completion.due().isAfter(time) && completions.remove(id(completion.request())) != null) {
        try {
          completion.answer().complete(assemble(completion.request()));
        } catch (BucketError e) {
          completion.answer().complete(e.answer());
        }
      }
    }
  }

  private Answer assemble(Request request) {
    Upload upload = upload(request);
    List<StoredObject> parts = listedParts(request, upload);
    String digests =
        parts.stream().map(part -> part.etag().replace("\"", "")).collect(Collectors.joining());
    String etag =
        '"' + StoredBytes.of(HexFormat.of().parseHex(digests)).digest() + "-" + parts.size() + '"';
    StoredBytes content = StoredBytes.join(parts.stream().map(StoredObject::content).toList());
    objects.put(request, new StoredObject(content, etag, upload.created(), upload.attributes()));
    uploads.remove(id(request));
    return document("CompleteMultipartUploadResult", field("ETag", etag));
  }

  private static List<StoredObject> listedParts(Request request, Upload upload) {
    List<StoredObject> parts = new ArrayList<>();
    int previous = 0;
    for (Map<String, String> listed : BucketWire.parse(request.body(), "Part")) {
      int number = Integer.parseInt(listed.get("PartNumber"));
      StoredObject part = upload.parts().get(number);
      if (part == null || !part.matches(listed.get("ETag"))) {
        throw new BucketError(400, "InvalidPart");
      }
      if (number <= previous) {
        throw new BucketError(400, "InvalidPartOrder");
      }
      if (previous > 0 && upload.parts().get(previous).size() < MIN_PART_BYTES) {
        throw new BucketError(400, "EntityTooSmall");
      }
      parts.add(part);
      previous = number;
    }
    if (parts.isEmpty()) {
      throw new BucketError(400, "MalformedXML");
    }
    return parts;
  }

  private Upload upload(Request request) {
    Upload upload = uploads.get(id(request));
    if (upload == null || !upload.key().equals(request.key())) {
      throw new BucketError(404, "NoSuchUpload");
    }
    return upload;
  }

  private static String id(Request request) {
    return request.query().get("uploadId");
  }
}
