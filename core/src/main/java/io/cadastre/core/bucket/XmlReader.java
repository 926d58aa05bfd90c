package io.cadastre.core.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static javax.xml.stream.XMLStreamConstants.CDATA;
import static javax.xml.stream.XMLStreamConstants.CHARACTERS;
import static javax.xml.stream.XMLStreamConstants.DTD;
import static javax.xml.stream.XMLStreamConstants.END_DOCUMENT;
import static javax.xml.stream.XMLStreamConstants.END_ELEMENT;
import static javax.xml.stream.XMLStreamConstants.PROCESSING_INSTRUCTION;
import static javax.xml.stream.XMLStreamConstants.START_ELEMENT;

import com.fasterxml.aalto.stax.InputFactoryImpl;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.HashSet;
import java.util.Set;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import org.codehaus.stax2.XMLInputFactory2;
import org.codehaus.stax2.XMLStreamReader2;

/**
 * Reads the elements of one of S3's documents in order, with Aalto. It accepts only UTF-8, refuses
 * a DTD, and reads nothing external. Used once, by one thread.
 *
 * <p>Aalto has no limits, and takes quadratic time for many namespace prefixes, or for many names
 * with the same hash code. So this class bounds the length of a tag and the number of names.
 */
public final class XmlReader {
  /** Of a tag and the text before it. Ten times a key in which each of 1,024 bytes is escaped. */
  private static final int MAX_CHARS = 64 << 10;

  /** S3's elements have at most a few namespace declarations and a type. */
  private static final int MAX_ATTRIBUTES = 32;

  /** The different names of elements, attributes and prefixes. A listing has about 25. */
  private static final int MAX_NAMES = 128;

  private final XMLStreamReader2 xml;
  private final Set<String> names = new HashSet<>();
  private final StringBuilder passed = new StringBuilder();

  /** What the parser has read since the last tag. */
  private int chars;

  /** The caller closes the stream. */
  public XmlReader(InputStream document) throws XMLStreamException {
    // A shared factory would keep the names of all documents.
    XMLInputFactory factory = new InputFactoryImpl();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    // A lazy parser throws unchecked exceptions.
    factory.setProperty(XMLInputFactory2.P_LAZY_PARSING, false);
    xml = (XMLStreamReader2) factory.createXMLStreamReader(new Decoder(document));
  }

  /** Aalto's own decoder accepts overlong sequences, such as a second spelling of the slash. */
  private final class Decoder extends InputStreamReader {
    Decoder(InputStream document) {
      super(document, UTF_8.newDecoder());
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
      if (chars > MAX_CHARS) {
        throw new IOException("too long");
      }
      int read = super.read(into, offset, length);
      chars += read;
      return read;
    }
  }

  /**
   * Enters the next child of the current element, or at first the root.
   *
   * @return its local name; null if the current element has ended, which leaves it
   */
  public String nextTag() throws XMLStreamException {
    chars = 0;
    passed.setLength(0);
    while (true) {
      switch (next()) {
        case START_ELEMENT -> {
          checkNames();
          return xml.getLocalName();
        }
        case END_ELEMENT, END_DOCUMENT -> {
          return null;
        }
        case CHARACTERS, CDATA -> passed.append(xml.getText());
        case PROCESSING_INSTRUCTION -> count(xml.getPITarget());
        case DTD -> throw new XMLStreamException("it has a DTD");
        default -> {}
      }
    }
  }

  /** The text between the last two tags. */
  public String passedText() {
    return passed.toString();
  }

  /** As {@link #nextTag}, in an element that must not have text. */
  public String nextChild() throws XMLStreamException {
    String name = nextTag();
    if (!passed.isEmpty() && !passedText().trim().isEmpty()) {
      throw new XMLStreamException("found text where an element was expected");
    }
    return name;
  }

  /** Returns the text of the element that was just entered, and leaves it. */
  public String text() throws XMLStreamException {
    String child = nextTag();
    if (child != null) {
      throw new XMLStreamException("found the element " + child + " where text was expected");
    }
    return passedText();
  }

  /** Leaves the element that was just entered. */
  public void skip() throws XMLStreamException {
    for (int depth = 1; depth > 0; ) {
      depth += nextTag() == null ? -1 : 1;
    }
  }

  /** Checks what follows the root. The parser refuses a second root. */
  public void finish() throws XMLStreamException {
    nextTag();
  }

  private int next() throws XMLStreamException {
    try {
      return xml.next();
    } catch (XMLStreamException e) {
      throw chars > MAX_CHARS
          ? new XMLStreamException("a tag or text is longer than " + MAX_CHARS + " characters")
          : e;
    }
  }

  private void checkNames() throws XMLStreamException {
    if (xml.getAttributeCount() + xml.getNamespaceCount() > MAX_ATTRIBUTES) {
      throw new XMLStreamException("an element has more than " + MAX_ATTRIBUTES + " attributes");
    }
    count(xml.getPrefixedName());
    for (int i = 0; i < xml.getAttributeCount(); i++) {
      count(xml.getAttributePrefix(i) + ":" + xml.getAttributeLocalName(i));
    }
    for (int i = 0; i < xml.getNamespaceCount(); i++) {
      count(xml.getNamespacePrefix(i));
      count(xml.getNamespaceURI(i));
    }
  }

  private void count(String name) throws XMLStreamException {
    if (names.add(name) && names.size() > MAX_NAMES) {
      throw new XMLStreamException("it has more than " + MAX_NAMES + " different names");
    }
  }
}
