package io.cadastre.ufs.s3.xml;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import javax.xml.stream.XMLStreamException;

/**
 * Reads the subset of XML that stores write for a listing, directly from its bytes: printable
 * ASCII, three entities, and no attribute except S3's namespace. It refuses everything else, even
 * if it is well-formed, so only {@link StaxElements} can say that a page is invalid.
 */
public final class PlainElements implements Elements {
  private static final List<byte[]> DECLARATIONS =
      List.of(
          ascii("<?xml version=\"1.0\" encoding=\"UTF-8\"?>"),
          ascii("<?xml version='1.0' encoding='UTF-8'?>"));
  private static final byte[] NAMESPACE =
      ascii(" xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"");
  private static final byte[] NAMED_QUOTE = ascii("&quot;");
  private static final byte[] NUMBERED_QUOTE = ascii("&#34;");
  private static final byte[] AMPERSAND = ascii("&amp;");
  private static final int MAX_DEPTH = 8;
  private static final int MAX_NAME_BYTES = 64;

  private final byte[] xml;
  private int at;

  /** The names of the open elements. */
  private final Name[] open = new Name[MAX_DEPTH];

  private int depth;

  /** Whether the element that was just entered has no end tag. */
  private boolean empty;

  /** A page repeats a few names, so each is decoded once. A collision replaces a name. */
  private final Name[] names = new Name[256];

  private byte[] unescaped = new byte[0];

  private static final class Name {
    final byte[] bytes;
    final String text;

    Name(byte[] bytes) {
      this.bytes = bytes;
      this.text = new String(bytes, ISO_8859_1).intern();
    }
  }

  public PlainElements(byte[] xml) {
    this.xml = xml;
    for (byte[] declaration : DECLARATIONS) {
      if (take(declaration)) {
        break;
      }
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Override
  public String nextChild() throws XMLStreamException {
    if (empty) {
      leave();
      return null;
    }
    skipWhiteSpace();
    if (depth > 0 && peek(1) == '/') {
      leave();
      return null;
    }
    require(take('<') && depth < MAX_DEPTH);
    Name name = name();
    if (depth == 0) {
      take(NAMESPACE);
    }
    empty = take('/');
    require(take('>'));
    open[depth++] = name;
    return name.text;
  }

  private Name name() throws XMLStreamException {
    int start = at;
    int hash = 0;
    for (int next = peek(0); (next | 0x20) >= 'a' && (next | 0x20) <= 'z'; next = peek(0)) {
      hash = 31 * hash + next;
      at++;
    }
    require(at > start && at - start <= MAX_NAME_BYTES);
    int slot = hash & (names.length - 1);
    Name known = names[slot];
    if (known == null || !Arrays.equals(xml, start, at, known.bytes, 0, known.bytes.length)) {
      names[slot] = new Name(Arrays.copyOfRange(xml, start, at));
    }
    return names[slot];
  }

  private void leave() throws XMLStreamException {
    depth--;
    require(empty || (take('<') && take('/') && take(open[depth].bytes) && take('>')));
    empty = false;
  }

  @Override
  public String text() throws XMLStreamException {
    String text = empty ? "" : characters();
    leave();
    return text;
  }

  private String characters() throws XMLStreamException {
    int start = at;
    skipLiterals();
    if (peek(0) != '&') {
      return new String(xml, start, at - start, ISO_8859_1);
    }
    int length = 0;
    while (true) {
      if (unescaped.length <= length + at - start) {
        unescaped = Arrays.copyOf(unescaped, 2 * (length + at - start + 1));
      }
      System.arraycopy(xml, start, unescaped, length, at - start);
      length += at - start;
      if (peek(0) != '&') {
        return new String(unescaped, 0, length, ISO_8859_1);
      }
      boolean quote = take(NAMED_QUOTE) || take(NUMBERED_QUOTE);
      require(quote || take(AMPERSAND));
      unescaped[length++] = (byte) (quote ? '"' : '&');
      start = at;
      skipLiterals();
    }
  }

  /** Stops at a closing bracket too, because XML forbids one after two square brackets. */
  private void skipLiterals() {
    int end = at;
    while (end < xml.length && isLiteral(xml[end])) {
      end++;
    }
    at = end;
  }

  private static boolean isLiteral(byte next) {
    return next >= ' ' && next != '<' && next != '>' && next != '&' && next != 0x7f;
  }

  @Override
  public void skip() throws XMLStreamException {
    if (!empty) {
      characters();
    }
    while (nextChild() != null) {
      skip();
    }
  }

  @Override
  public void finish() throws XMLStreamException {
    skipWhiteSpace();
    require(at == xml.length);
  }

  private void skipWhiteSpace() {
    while (peek(0) == ' ' || peek(0) == '\n' || peek(0) == '\r' || peek(0) == '\t') {
      at++;
    }
  }

  /** 0 past the end. */
  private int peek(int offset) {
    return at + offset < xml.length ? xml[at + offset] : 0;
  }

  private boolean take(char expected) {
    boolean found = peek(0) == expected;
    at += found ? 1 : 0;
    return found;
  }

  private boolean take(byte[] expected) {
    int end = at + expected.length;
    boolean found = end <= xml.length && Arrays.equals(xml, at, end, expected, 0, expected.length);
    at = found ? end : at;
    return found;
  }

  private void require(boolean plain) throws XMLStreamException {
    if (!plain) {
      throw new XMLStreamException("unusual XML at byte " + at);
    }
  }
}
