package io.cadastre.ufs.s3;

import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * An object of a {@link MemoryBucket}.
 *
 * @param etag in quotes
 * @param modified in whole seconds
 */
public record StoredObject(
    StoredBytes content, String etag, Instant modified, StoredAttributes attributes) {
  public long size() {
    return content.size();
  }

  public byte[] bytes() {
    return content.toArray();
  }

  /** The content as UTF-8, without the padding of {@link MemoryBucket#writeLarge}. */
  public String text() {
    return new String(content.head(), StandardCharsets.UTF_8);
  }

  /** Whether the value of a condition matches. S3 accepts an ETag without its quotes. */
  boolean matches(String condition) {
    return condition.equals("*") || etag.equals(condition) || etag.equals('"' + condition + '"');
  }
}
