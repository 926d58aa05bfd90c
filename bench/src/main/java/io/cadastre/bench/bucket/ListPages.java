package io.cadastre.bench.bucket;

import java.util.Map;

/** Writes the responses to ListObjectsV2. No key contains a character that XML must escape. */
final class ListPages {
  private static final int MAX_KEYS = 1000;
  private static final int BYTES_PER_OBJECT = 300;

  /** A response, and how many keys and common prefixes it has. */
  record Page(String xml, int keys) {}

  private ListPages() {}

  /**
   * @param query the decoded parameters of the request
   * @throws NumberFormatException if the continuation token or the page size is invalid
   */
  static Page page(ComputedKeys keys, Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    String delimiter = query.getOrDefault("delimiter", "");
    int max = Math.min(MAX_KEYS, Integer.parseUnsignedInt(query.getOrDefault("max-keys", "1000")));
    String after = query.getOrDefault("start-after", "");
    long end = keys.endOf(prefix);
    long next =
        query.containsKey("continuation-token")
            ? Long.parseUnsignedLong(query.get("continuation-token"))
            : keys.firstAtOrAfter(after.compareTo(prefix) < 0 ? prefix : after + '\0');
    StringBuilder xml = new StringBuilder((max + 1) * BYTES_PER_OBJECT);
    xml.append("<?xml version=\"1.0\" encoding=\"UTF-8\"?>");
    xml.append("<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">");
    boolean encoded = "url".equals(query.get("encoding-type"));
    xml.append(encoded ? "<EncodingType>url</EncodingType>" : "");
    int count = 0;
    while (next < end && count < max) {
      String key = keys.key(next);
      int cut = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
      if (cut < 0) {
        appendObject(xml, spelled(key, encoded), keys, next);
        next++;
        count++;
        continue;
      }
      String common = key.substring(0, cut + delimiter.length());
      // S3 omits a common prefix that does not sort after start-after.
      if (common.compareTo(after) > 0) {
        xml.append("<CommonPrefixes><Prefix>")
            .append(spelled(common, encoded))
            .append("</Prefix></CommonPrefixes>");
        count++;
      }
      next = keys.endOf(common);
    }
    xml.append("<KeyCount>").append(count).append("</KeyCount>");
    xml.append("<IsTruncated>").append(next < end).append("</IsTruncated>");
    if (next < end) {
      xml.append("<NextContinuationToken>").append(next).append("</NextContinuationToken>");
    }
    return new Page(xml.append("</ListBucketResult>").toString(), count);
  }

  /** The equals sign is the only character of a key that S3 encodes. */
  private static String spelled(String key, boolean encoded) {
    return encoded ? key.replace("=", "%3D") : key;
  }

  private static void appendObject(StringBuilder xml, String key, ComputedKeys keys, long number) {
    xml.append("<Contents><Key>").append(key).append("</Key><LastModified>");
    xml.append(keys.modified(number).toString().replace("Z", ".000Z"));
    xml.append("</LastModified><ETag>&quot;").append(keys.etag(number));
    xml.append("&quot;</ETag><Size>").append(keys.size(number));
    xml.append("</Size><StorageClass>STANDARD</StorageClass></Contents>");
  }
}
