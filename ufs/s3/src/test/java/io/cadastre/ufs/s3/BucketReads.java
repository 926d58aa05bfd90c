package io.cadastre.ufs.s3;

import static io.cadastre.ufs.s3.BucketWire.document;
import static io.cadastre.ufs.s3.BucketWire.element;
import static io.cadastre.ufs.s3.BucketWire.field;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Serves the requests that read a {@link MemoryBucket}. */
final class BucketReads {
  private static final int MAX_PAGE_KEYS = 1000;

  private final BucketObjects objects;

  BucketReads(BucketObjects objects) {
    this.objects = objects;
  }

  Answer head(Request request) {
    StoredObject object = objects.get(request.key(), request.header("if-match"));
    Map<String, String> headers = headers(object);
    headers.put("content-length", String.valueOf(object.size()));
    return new Answer(200, headers, new byte[0]);
  }

  Answer get(Request request) {
    StoredObject object = objects.readable(request.key(), request.header("if-match"));
    Map<String, String> headers = headers(object);
    String range = request.header("range");
    if (range == null) {
      return new Answer(200, headers, object.bytes());
    }
    String[] bounds = range.split("[=-]", -1);
    long size = object.size();
    boolean suffix = bounds[1].isEmpty();
    long start = suffix ? Math.max(0, size - Long.parseLong(bounds[2])) : Long.parseLong(bounds[1]);
    long last =
        suffix || bounds[2].isEmpty() ? size - 1 : Math.min(size - 1, Long.parseLong(bounds[2]));
    if (start >= size) {
      throw new BucketError(416, "InvalidRange");
    }
    if (last < start) {
      // HTTP lets a server ignore a malformed range.
      return new Answer(200, headers, object.bytes());
    }
    headers.put("content-range", "bytes " + start + "-" + last + "/" + size);
    return new Answer(206, headers, object.content().slice(start, last + 1).toArray());
  }

  private static Map<String, String> headers(StoredObject object) {
    Map<String, String> headers = new HashMap<>(object.attributes().headers());
    headers.put("etag", object.etag());
    headers.put("last-modified", BucketWire.HTTP_DATE.format(object.modified()));
    headers.put("accept-ranges", "bytes");
    if (!object.attributes().tags().isEmpty()) {
      headers.put("x-amz-tagging-count", String.valueOf(object.attributes().tags().size()));
    }
    return headers;
  }

  Answer tags(Request request) {
    StringBuilder tags = new StringBuilder();
    objects
        .get(request.key(), null)
        .attributes()
        .tags()
        .forEach(
            (key, value) -> tags.append(element("Tag", field("Key", key), field("Value", value))));
    return document("Tagging", element("TagSet", tags));
  }

  /** One annotation if the request names it, and otherwise the list of all. */
  Answer annotations(Request request) {
    Map<String, String> all = objects.get(request.key(), null).attributes().annotations();
    String name = request.query().get("annotationName");
    if (name != null) {
      return all.containsKey(name)
          ? Answer.of(200, all.get(name))
          : Answer.error(404, "NoSuchAnnotation");
    }
    StringBuilder entries = new StringBuilder();
    all.keySet()
        .forEach(each -> entries.append(element("AnnotationEntry", field("AnnotationName", each))));
    return document("ListObjectAnnotationsOutput", element("Annotations", entries));
  }

  /** ListObjectsV2. The continuation token is the position after which the next page starts. */
  Answer list(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    String delimiter = query.getOrDefault("delimiter", "");
    int limit =
        query.containsKey("max-keys")
            ? Math.min(MAX_PAGE_KEYS, Integer.parseInt(query.get("max-keys")))
            : MAX_PAGE_KEYS;
    boolean encoded = query.containsKey("encoding-type");
    UnaryOperator<String> encoding = encoded ? BucketWire::encode : key -> key;
    StringBuilder contents = new StringBuilder();
    StringBuilder prefixes = new StringBuilder();
    String after =
        query.containsKey("continuation-token")
            ? BucketWire.decode(query.get("continuation-token"))
            : query.getOrDefault("start-after", "");
    int count = 0;
    String key =
        NamespacePath.compareNames(after, prefix) < 0
            ? objects.all().ceilingKey(prefix)
            : objects.all().higherKey(after);
    for (; key != null && key.startsWith(prefix) && count < limit; count++) {
      int end = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
      if (end < 0) {
        contents.append(entry(encoding.apply(key), objects.get(key, null)));
        after = key;
      } else {
        String common = key.substring(0, end + delimiter.length());
        prefixes.append(element("CommonPrefixes", field("Prefix", encoding.apply(common))));
        after = common + Character.toString(Character.MAX_CODE_POINT);
      }
      key = objects.all().higherKey(after);
    }
    boolean more = count > 0 && key != null && key.startsWith(prefix);
    return document(
        "ListBucketResult",
        encoded ? field("EncodingType", "url") : "",
        field("KeyCount", count),
        field("IsTruncated", more),
        more ? field("NextContinuationToken", BucketWire.encode(after)) : "",
        contents,
        prefixes);
  }

  private static String entry(String key, StoredObject object) {
    return element(
        "Contents",
        field("Key", key),
        field("LastModified", BucketWire.XML_DATE.format(object.modified())),
        field("ETag", object.etag()),
        field("Size", object.size()),
        field("StorageClass", object.attributes().storageClass()));
  }
}
