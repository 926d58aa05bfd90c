package io.cadastre.ufs.s3;

import io.cadastre.core.path.NamespacePath;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * One bucket that answers requests as S3 does: every key that S3 allows, conditions checked in the
 * same step as the change, or passed over as some stores do. Thread-safe.
 */
final class MemoryBucket {
  private static final String DATE = "2026-12-01T10:00:00.000Z";
  private static final String HTTP_DATE = "Tue, 01 Dec 2026 10:00:00 GMT";
  private static final String META = "x-amz-meta-";

  private final NavigableMap<String, Content> objects = new TreeMap<>(NamespacePath::compareNames);
  private final Map<String, Upload> uploads = new HashMap<>();
  private final boolean conditions;
  private final int statusOfGone;
  private final Set<String> kept = new HashSet<>();
  private int lastUpload;

  /** An object. */
  record Content(byte[] bytes, String etag, Map<String, String> metadata) {}

  private record Upload(Map<String, String> metadata, NavigableMap<Integer, byte[]> parts) {}

  /** A request; header names in lower case. */
  record Request(
      String method,
      String key,
      Map<String, String> query,
      Map<String, String> headers,
      byte[] body) {
    boolean changes() {
      return !method.equals("GET") && !method.equals("HEAD");
    }

    private Map<String, String> metadata() {
      Map<String, String> metadata = new HashMap<>();
      headers.forEach(
          (name, value) -> {
            if (name.startsWith(META)) {
              metadata.put(name, value);
            }
          });
      return metadata;
    }
  }

  /** What is sent back. */
  record Answer(int status, Map<String, String> headers, byte[] body) {
    static Answer of(int status, String body) {
      return new Answer(status, Map.of(), body.getBytes(StandardCharsets.UTF_8));
    }

    static Answer error(int status, String code) {
      return of(
          status,
          "<Error><Code>" + code + "</Code><Message>" + code + ", says S3</Message></Error>");
    }
  }

  /**
   * @param conditions whether `If-Match` and `If-None-Match` of changes are looked at
   * @param statusOfGone answers `If-Match` where nothing is: 404 as AWS, or 412 as the RFC says
   */
  MemoryBucket(boolean conditions, int statusOfGone) {
    this.conditions = conditions;
    this.statusOfGone = statusOfGone;
  }

  /** Denies to delete a key, as a policy may. */
  synchronized void keep(String key) {
    kept.add(key);
  }

  synchronized void write(String key, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    // As if Cadastre had made it once.
    Map<String, String> metadata = Map.of(META + RequestStamp.NAME, "earlier");
    objects.put(key, new Content(bytes, etag(bytes, ""), metadata));
  }

  /** Keys that begin like this, with their contents as text. */
  synchronized NavigableMap<String, String> contents(String prefix) {
    NavigableMap<String, String> contents = new TreeMap<>();
    objects.tailMap(prefix).entrySet().stream()
        .takeWhile(entry -> entry.getKey().startsWith(prefix))
        .forEach(
            entry ->
                contents.put(
                    entry.getKey(), new String(entry.getValue().bytes(), StandardCharsets.UTF_8)));
    return contents;
  }

  private static String etag(byte[] bytes, String suffix) {
    try {
      byte[] sum = MessageDigest.getInstance("MD5").digest(bytes);
      return "\"" + HexFormat.of().formatHex(sum) + suffix + "\"";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  synchronized Answer answer(Request request) {
    return switch (request.method()) {
      case "HEAD" -> head(request.key());
      case "GET" -> list(request.query());
      case "PUT" -> put(request);
      case "DELETE" -> delete(request);
      case "POST" -> post(request);
      default -> Answer.error(405, "MethodNotAllowed");
    };
  }

  private Answer head(String key) {
    Content object = objects.get(key);
    if (object == null) {
      return new Answer(404, Map.of(), new byte[0]);
    }
    Map<String, String> headers = new HashMap<>(object.metadata());
    headers.put("etag", object.etag());
    headers.put("last-modified", HTTP_DATE);
    headers.put("content-length", String.valueOf(object.bytes().length));
    return new Answer(200, headers, new byte[0]);
  }

  private Answer list(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    String after = tokenOf(query);
    int most = Integer.parseInt(query.getOrDefault("max-keys", "1000"));
    StringBuilder page = new StringBuilder("<ListBucketResult><EncodingType>url</EncodingType>");
    String last = "";
    String folded = null;
    int count = 0;
    boolean more = false;
    for (Map.Entry<String, Content> entry : objects.tailMap(prefix).entrySet()) {
      String key = entry.getKey();
      if (!key.startsWith(prefix)) {
        break;
      }
      if (NamespacePath.compareNames(key, after) <= 0
          || (folded != null && key.startsWith(folded))) {
        continue;
      }
      if (count++ == most) {
        more = true;
        break;
      }
      int slash = query.containsKey("delimiter") ? key.indexOf('/', prefix.length()) : -1;
      if (slash >= 0) {
        folded = key.substring(0, slash + 1);
        last = folded + "\uffff";
        page.append("<CommonPrefixes><Prefix>").append(encoded(folded));
        page.append("</Prefix></CommonPrefixes>");
      } else {
        last = key;
        page.append("<Contents><Key>").append(encoded(key)).append("</Key><LastModified>");
        page.append(DATE).append("</LastModified><ETag>").append(entry.getValue().etag());
        page.append("</ETag><Size>").append(entry.getValue().bytes().length);
        page.append("</Size></Contents>");
      }
    }
    page.append("<IsTruncated>").append(more).append("</IsTruncated>");
    if (more) {
      page.append("<NextContinuationToken>")
          .append(encoded(last))
          .append("</NextContinuationToken>");
    }
    return Answer.of(200, page.append("</ListBucketResult>").toString());
  }

  private static String tokenOf(Map<String, String> query) {
    String token = query.get("continuation-token");
    return token == null
        ? query.getOrDefault("start-after", "")
        : URLDecoder.decode(token, StandardCharsets.UTF_8);
  }

  private static String encoded(String key) {
    return URLEncoder.encode(key, StandardCharsets.UTF_8);
  }

  private boolean isTaken(Request request) {
    return conditions
        && "*".equals(request.headers().get("if-none-match"))
        && objects.containsKey(request.key());
  }

  private Answer put(Request request) {
    String source = request.headers().get("x-amz-copy-source");
    if (source != null) {
      return copy(request, source.substring(source.indexOf('/') + 1));
    }
    if (isTaken(request)) {
      return Answer.error(412, "PreconditionFailed");
    }
    Content made = new Content(request.body(), etag(request.body(), ""), request.metadata());
    objects.put(request.key(), made);
    return new Answer(200, Map.of("etag", made.etag()), new byte[0]);
  }

  private Answer copy(Request request, String source) {
    Content from = objects.get(source);
    if (from == null) {
      return Answer.error(404, "NoSuchKey");
    }
    String wanted = request.headers().get("x-amz-copy-source-if-match");
    if (wanted != null && !wanted.equals(from.etag())) {
      return Answer.error(412, "PreconditionFailed");
    }
    String upload = request.query().get("uploadId");
    if (upload != null) {
      if (!uploads.containsKey(upload)) {
        return Answer.error(404, "NoSuchUpload");
      }
      String[] range = request.headers().get("x-amz-copy-source-range").split("[=-]", -1);
      uploads
          .get(upload)
          .parts()
          .put(
              Integer.parseInt(request.query().get("partNumber")),
              Arrays.copyOfRange(
                  from.bytes(), Integer.parseInt(range[1]), Integer.parseInt(range[2]) + 1));
      return copied("CopyPartResult", from.etag());
    }
    if (isTaken(request)) {
      return Answer.error(412, "PreconditionFailed");
    }
    objects.put(request.key(), new Content(from.bytes(), etag(from.bytes(), ""), from.metadata()));
    return copied("CopyObjectResult", objects.get(request.key()).etag());
  }

  private static Answer copied(String element, String etag) {
    return Answer.of(
        200,
        "<%s><ETag>%s</ETag><LastModified>%s</LastModified></%s>"
            .formatted(element, etag, DATE, element));
  }

  private Answer delete(Request request) {
    if (request.query().containsKey("uploadId")) {
      boolean open = uploads.remove(request.query().get("uploadId")) != null;
      return open ? Answer.of(204, "") : Answer.error(404, "NoSuchUpload");
    }
    if (kept.contains(request.key())) {
      return Answer.error(403, "AccessDenied");
    }
    String wanted = conditions ? request.headers().get("if-match") : null;
    Content there = objects.get(request.key());
    if (wanted != null && there == null) {
      return Answer.error(statusOfGone, statusOfGone == 404 ? "NoSuchKey" : "PreconditionFailed");
    }
    if (wanted != null && !wanted.equals(there.etag())) {
      return Answer.error(412, "PreconditionFailed");
    }
    objects.remove(request.key());
    return Answer.of(204, "");
  }

  private Answer post(Request request) {
    if (request.query().containsKey("delete")) {
      return deleteMany(request.body());
    }
    if (request.query().containsKey("uploads")) {
      String id = "upload-" + ++lastUpload;
      uploads.put(id, new Upload(request.metadata(), new TreeMap<>()));
      return Answer.of(
          200,
          "<InitiateMultipartUploadResult><UploadId>"
              + id
              + "</UploadId></InitiateMultipartUploadResult>");
    }
    Upload upload = uploads.get(request.query().get("uploadId"));
    if (upload == null) {
      return Answer.error(404, "NoSuchUpload");
    }
    if (isTaken(request)) {
      return Answer.error(412, "PreconditionFailed");
    }
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    upload.parts().values().forEach(whole::writeBytes);
    String etag = etag(whole.toByteArray(), "-" + upload.parts().size());
    objects.put(request.key(), new Content(whole.toByteArray(), etag, upload.metadata()));
    uploads.remove(request.query().get("uploadId"));
    return Answer.of(
        200,
        "<CompleteMultipartUploadResult><ETag>" + etag + "</ETag></CompleteMultipartUploadResult>");
  }

  private Answer deleteMany(byte[] body) {
    List<String> keys = new ArrayList<>();
    try {
      DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      parser.setErrorHandler(null);
      NodeList named = parser.parse(new ByteArrayInputStream(body)).getElementsByTagName("Key");
      for (int i = 0; i < named.getLength(); i++) {
        keys.add(named.item(i).getTextContent());
      }
    } catch (SAXException e) {
      return Answer.error(400, "MalformedXML");
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    StringBuilder errors = new StringBuilder();
    for (String key : keys) {
      if (kept.contains(key)) {
        errors.append("<Error><Key>").append(key).append("</Key><Code>AccessDenied</Code></Error>");
      } else {
        objects.remove(key);
      }
    }
    return Answer.of(200, "<DeleteResult>" + errors + "</DeleteResult>");
  }
}
