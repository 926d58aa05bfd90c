package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.bucket.XmlReader;
import java.io.ByteArrayInputStream;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.stream.XMLStreamException;

/** An XML element with either text or children, as in S3's documents. */
final class Xml {
  /** S3's documents have at most four levels. */
  private static final int MAX_DEPTH = 8;

  /** Enough for a multipart upload of 10,000 parts with checksums. */
  private static final int MAX_ELEMENTS = 60_000;

  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1f]");

  private final String name;
  private final List<Xml> children = new ArrayList<>();
  private String text;

  Xml(String name) {
    this(name, "");
  }

  Xml(String name, String text) {
    this.name = name;
    this.text = text;
  }

  /**
   * Parses a document with one of these root elements. Refuses a DTD, and reads nothing external.
   */
  static Xml parse(byte[] document, String... roots) {
    try {
      return read(new XmlReader(new ByteArrayInputStream(document))).children().stream()
          .filter(root -> List.of(roots).contains(root.name))
          .findFirst()
          .orElseThrow(() -> S3Error.malformedXml("The root element must be " + roots[0]));
    } catch (XMLStreamException e) {
      throw S3Error.malformedXml("The body is not valid XML in UTF-8: " + e.getMessage());
    }
  }

  private static Xml read(XmlReader reader) throws XMLStreamException {
    Deque<Xml> open = new ArrayDeque<>(List.of(new Xml("")));
    int elements = 0;
    do {
      String child = reader.nextTag();
      if (child == null) {
        Xml closed = open.pop();
        closed.text = closed.children.isEmpty() ? reader.passedText() : "";
        open.element().add(closed);
      } else if (open.size() > MAX_DEPTH || ++elements > MAX_ELEMENTS) {
        throw S3Error.malformedXml("The XML has too many elements or levels");
      } else {
        open.push(new Xml(child));
      }
    } while (open.size() > 1);
    reader.finish();
    return open.element();
  }

  /** Formats whole seconds. A DateTimeFormatter would take much of the time of a listing. */
  static String time(long epochMillis) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(epochMillis / 1_000, 0, ZoneOffset.UTC);
    return time + (time.getSecond() == 0 ? ":00.000Z" : ".000Z");
  }

  Xml add(Xml child) {
    children.add(child);
    return this;
  }

  /** Adds a child with this text, unless the value is null. */
  Xml add(String child, Object value) {
    return value == null ? this : add(new Xml(child, value.toString()));
  }

  String name() {
    return name;
  }

  List<Xml> children() {
    return children;
  }

  List<Xml> children(String child) {
    return children.stream().filter(element -> element.name.equals(child)).toList();
  }

  /** Returns the text of the first child with this name, or "" if there is none. */
  String text(String child) {
    return children(child).stream().map(element -> element.text).findFirst().orElse("");
  }

  byte[] toDocument() {
    StringBuilder out = new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    // S3's errors have no namespace, and botocore does not recognize an error that has one.
    write(out, name.equals("Error") ? "" : " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"");
    return out.toString().getBytes(UTF_8);
  }

  private void write(StringBuilder out, String attributes) {
    out.append('<').append(name).append(attributes).append('>');
    out.append(escaped(text));
    children.forEach(child -> child.write(out, ""));
    out.append("</").append(name).append('>');
  }

  static String escaped(String text) {
    String safe =
        text.replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace(">", "&gt;")
            .replace("\"", "&quot;");
    for (int i = 0; i < safe.length(); i++) {
      if (safe.charAt(i) < ' ') {
        return CONTROL
            .matcher(safe)
            .replaceAll(found -> "&#" + (int) found.group().charAt(0) + ";");
      }
    }
    return safe;
  }
}
