package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.bucket.XmlReader;
import io.cadastre.core.memory.PageMemory;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;

/**
 * Parses the body of a ListObjectsV2 response, several times faster than the SDK. Anything but a
 * complete {@code ListBucketResult} is an error, never an empty page. Used once, by one thread.
 */
final class ListPageParser {
  /** More than twice what 1,000 keys of the maximum length take if every byte is escaped. */
  private static final int MAX_PAGE_BYTES = 16 << 20;

  private static final String ROOT = "ListBucketResult";

  /** `2026-11-29T10:15:30`, and behind it the fraction and the Z. */
  private static final int SECONDS_END = 19;

  private static final long SECONDS_OF_DAY = 86_400;

  private final XmlReader elements;
  private final List<ObjectStatus> objects = new ArrayList<>();
  private final List<String> prefixes = new ArrayList<>();
  private Boolean truncated;
  private String nextToken;
  private boolean encoded;
  private long entriesTold;

  private ListPageParser(XmlReader elements) {
    this.elements = elements;
  }

  /**
   * Reads a whole page. The caller closes the body.
   *
   * @throws XMLStreamException if it is no page, or is cut off; with a {@link
   *     XMLStreamException#getNestedException cause} if the body could not be read
   */
  static ListPage parse(InputStream body) throws XMLStreamException {
    try (PageMemory.Page page = PageMemory.ofProcess().open(body, MAX_PAGE_BYTES)) {
      Optional<byte[]> whole = page.buffer();
      InputStream xml = whole.isPresent() ? new ByteArrayInputStream(whole.get()) : page.stream();
      return new ListPageParser(new XmlReader(xml)).page();
    } catch (PageMemory.TooLongException e) {
      throw malformed(e.getMessage());
    } catch (IOException e) {
      throw new XMLStreamException(e);
    } catch (XMLStreamException e) {
      throw e.getNestedException() instanceof PageMemory.TooLongException tooLong
          ? malformed(tooLong.getMessage())
          : e;
    }
  }

  private ListPage page() throws XMLStreamException {
    String root = elements.nextChild();
    if (!ROOT.equals(root)) {
      throw malformed("it is a " + root + ", not a " + ROOT);
    }
    for (String name = elements.nextChild(); name != null; name = elements.nextChild()) {
      switch (name) {
        case "Contents" -> object();
        case "CommonPrefixes" -> commonPrefix();
        case "IsTruncated" -> truncated = truth(elements.text().trim());
        case "NextContinuationToken" -> nextToken = elements.text();
        case "KeyCount" -> entriesTold = size(elements.text());
        case "EncodingType" -> encoded = elements.text().equals("url");
        default -> elements.skip();
      }
    }
    elements.finish();
    if (truncated == null) {
      // What follows would else be taken for deleted.
      throw malformed("it does not say whether it is truncated");
    }
    // Some stores count objects only, so it may hold more than it tells.
    if (objects.size() + prefixes.size() < entriesTold) {
      throw malformed(
          "it contains "
              + (objects.size() + prefixes.size())
              + " entries but declares "
              + entriesTold);
    }
    return encoded ? decoded() : new ListPage(objects, prefixes, truncated, nextToken);
  }

  private void object() throws XMLStreamException {
    String key = null;
    long size = -1;
    String etag = "";
    Instant modified = null;
    String storageClass = "";
    String generation = "";
    for (String name = elements.nextChild(); name != null; name = elements.nextChild()) {
      switch (name) {
        case "Key" -> {
          if (key != null) {
            throw malformed("an object has two keys");
          }
          key = elements.text();
        }
        case "Size" -> size = size(elements.text());
        case "ETag" -> etag = elements.text();
        case "LastModified" -> modified = time(elements.text());
        case "StorageClass" -> storageClass = elements.text();
        case "Generation" -> generation = elements.text();
        default -> elements.skip();
      }
    }
    if (key == null) {
      throw malformed("an object has no key");
    }
    if (size < 0) {
      throw malformed("the object '" + key + "' has no valid size");
    }
    objects.add(new ObjectStatus(key, size, etag, modified, storageClass, generation));
  }

  private void commonPrefix() throws XMLStreamException {
    int before = prefixes.size();
    for (String name = elements.nextChild(); name != null; name = elements.nextChild()) {
      if (name.equals("Prefix")) {
        prefixes.add(elements.text());
      } else {
        elements.skip();
      }
    }
    if (prefixes.size() == before) {
      throw malformed("a common prefix has no name");
    }
  }

  private static boolean truth(String text) throws XMLStreamException {
    if (!text.equals("true") && !text.equals("false")) {
      throw malformed("expected true or false, got '" + text + "'");
    }
    return text.equals("true");
  }

  private static long size(String digits) throws XMLStreamException {
    try {
      return Long.parseLong(digits.trim());
    } catch (NumberFormatException e) {
      throw malformed("invalid size '" + digits + "'");
    }
  }

  /** To the second. What S3 writes is read by hand, as the JDK's parser takes far longer. */
  private static Instant time(String iso) throws XMLStreamException {
    try {
      int year = digits(iso, 0, 4);
      int month = digits(iso, 5, 7);
      int day = digits(iso, 8, 10);
      int hour = digits(iso, 11, 13);
      int minute = digits(iso, 14, 16);
      int second = digits(iso, 17, SECONDS_END);
      boolean usual =
          (year | month | day | hour | minute | second) >= 0
              && iso.charAt(4) == '-'
              && iso.charAt(7) == '-'
              && iso.charAt(10) == 'T'
              && iso.charAt(13) == ':'
              && iso.charAt(16) == ':'
              && hour < 24
              && minute < 60
              && second < 60
              && endsUsually(iso);
      return usual
          ? Instant.ofEpochSecond(
              LocalDate.of(year, month, day).toEpochDay() * SECONDS_OF_DAY
                  + (hour * 60 + minute) * 60L
                  + second)
          : Instant.parse(iso);
    } catch (DateTimeException e) {
      throw malformed("invalid time '" + iso + "'");
    }
  }

  /** Negative if something else is there. */
  private static int digits(String text, int from, int to) {
    if (text.length() < to) {
      return -1;
    }
    int value = 0;
    for (int i = from; i < to; i++) {
      int digit = text.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = value * 10 + digit;
    }
    return value;
  }

  private static boolean endsUsually(String iso) {
    int last = iso.length() - 1;
    return iso.charAt(last) == 'Z'
        && (last == SECONDS_END
            || (iso.charAt(SECONDS_END) == '.' && digits(iso, SECONDS_END + 1, last) >= 0));
  }

  /** Keys came in the encoding of URLs, which says so only somewhere in the page. */
  private ListPage decoded() throws XMLStreamException {
    try {
      List<ObjectStatus> plain = new ArrayList<>();
      objects.forEach(object -> plain.add(object.withKey(decode(object.key()))));
      return new ListPage(
          plain, prefixes.stream().map(ListPageParser::decode).toList(), truncated, nextToken);
    } catch (IllegalArgumentException e) {
      throw malformed("a key is not URL-encoded: " + e.getMessage());
    }
  }

  /** Most keys need only a few ASCII characters decoded, for which URLDecoder is slow. */
  private static String decode(String key) {
    if (key.indexOf('+') >= 0) {
      return URLDecoder.decode(key, UTF_8);
    }
    int escape = key.indexOf('%');
    if (escape < 0) {
      return key;
    }
    StringBuilder plain = new StringBuilder(key.length());
    int from = 0;
    for (; escape >= 0; escape = key.indexOf('%', from)) {
      if (escape + 3 > key.length()
          || key.charAt(escape + 1) < '0'
          || key.charAt(escape + 1) > '7'
          || !HexFormat.isHexDigit(key.charAt(escape + 2))) {
        return URLDecoder.decode(key, UTF_8);
      }
      plain.append(key.substring(from, escape));
      from = escape + 3;
      plain.append((char) HexFormat.fromHexDigits(key, escape + 1, from));
    }
    return plain.append(key.substring(from)).toString();
  }

  private static XMLStreamException malformed(String what) {
    return new XMLStreamException(what);
  }
}
