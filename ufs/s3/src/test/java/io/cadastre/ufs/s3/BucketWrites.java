package io.cadastre.ufs.s3;

import static io.cadastre.ufs.s3.BucketWire.document;
import static io.cadastre.ufs.s3.BucketWire.element;
import static io.cadastre.ufs.s3.BucketWire.field;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the requests that change a {@link MemoryBucket} in one step. Object Lock refuses none of
 * them: in S3 it protects a version, which a new version or a delete marker may hide.
 */
final class BucketWrites {
  private static final long MAX_COPY_BYTES = 5L << 30;
  private static final int MAX_DELETE_KEYS = 1000;

  private final BucketObjects objects;
  private final BucketFaults faults;

  BucketWrites(BucketObjects objects, BucketFaults faults) {
    this.objects = objects;
    this.faults = faults;
  }

  Answer put(Request request) {
    if (request.header(StoredAttributes.LOCK_MODE) != null
        && request.header("content-md5") == null
        && request.header("x-amz-sdk-checksum-algorithm") == null) {
      // S3 requires a checksum for an upload with a retention period.
      throw new BucketError(400, "InvalidRequest");
    }
    StoredObject object =
        objects.create(StoredBytes.of(request.body()), objects.requestedAttributes(request));
    objects.put(request, object);
    return written(object);
  }

  /** The encryption headers tell a client whether it can compare the ETag with its own MD5. */
  static Answer written(StoredObject object) {
    Map<String, String> headers = new HashMap<>(object.attributes().headers());
    headers.keySet().removeIf(name -> !name.startsWith(StoredAttributes.ENCRYPTION));
    headers.put("etag", object.etag());
    return new Answer(200, headers, new byte[0]);
  }

  Answer copy(Request request, StoredObject source) {
    boolean changesNothing =
        request.sourceKey().equals(request.key())
            && !"REPLACE".equals(request.header("x-amz-metadata-directive"))
            && Collections.disjoint(request.headers().keySet(), StoredAttributes.NEVER_INHERITED);
    if (changesNothing || source.size() > MAX_COPY_BYTES) {
      throw new BucketError(400, "InvalidRequest");
    }
    StoredObject copy =
        objects.create(
            source.content(),
            objects.requestedAttributes(request).inherit(source.attributes(), request));
    objects.put(request, copy);
    return copied("CopyObjectResult", copy);
  }

  static Answer copied(String root, StoredObject copy) {
    return document(
        root,
        field("ETag", copy.etag()),
        field("LastModified", BucketWire.XML_DATE.format(copy.modified())));
  }

  Answer tag(Request request) {
    Map<String, String> tags = new HashMap<>();
    BucketWire.parse(request.body(), "Tag")
        .forEach(tag -> tags.put(tag.get("Key"), tag.get("Value")));
    objects.update(
        request.key(), old -> new StoredAttributes(old.headers(), tags, old.annotations()));
    return Answer.of(200, "");
  }

  Answer annotate(Request request) {
    objects.get(request.key(), request.header("x-amz-object-if-match"));
    String text = new String(request.body(), StandardCharsets.UTF_8);
    objects.update(
        request.key(), old -> old.withAnnotation(request.query().get("annotationName"), text));
    return document("PutObjectAnnotationOutput");
  }

  Answer delete(Request request) {
    faults.admitDelete(request.key());
    objects.delete(request, request.key(), request.header("if-match"));
    return Answer.of(204, "");
  }

  Answer deleteBatch(Request request) {
    List<Map<String, String>> batch = BucketWire.parse(request.body(), "Object");
    if (batch.isEmpty() || batch.size() > MAX_DELETE_KEYS) {
      throw new BucketError(400, "MalformedXML");
    }
    boolean quiet = "true".equals(BucketWire.parse(request.body(), "Delete").get(0).get("Quiet"));
    StringBuilder results = new StringBuilder();
    for (int i = 0; i < batch.size(); i++) {
      String key = batch.get(i).get("Key");
      try {
        faults.admitKeyOfBatch(request, key, i == batch.size() - 1);
        objects.delete(request, key, batch.get(i).get("ETag"));
        results.append(quiet ? "" : element("Deleted", field("Key", key)));
      } catch (BucketError e) {
        results.append(
            element(
                "Error",
                field("Key", key),
                field("Code", e.getMessage()),
                field("Message", e.getMessage())));
      }
    }
    return document("DeleteResult", results);
  }
}
