package io.cadastre.ufs.s3.xml;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.bucket.XmlReaders;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads any XML in UTF-8 with the JDK's parser. It does not close the stream. */
public final class StaxElements implements Elements {
  private static final ThreadLocal<XMLInputFactory> READERS =
      ThreadLocal.withInitial(XmlReaders::newFactory);

  private static final char BYTE_ORDER_MARK = '\ufeff';

  private final XMLStreamReader reader;
  private final StringBuilder text = new StringBuilder();

  public StaxElements(InputStream body) throws XMLStreamException {
    reader = READERS.get().createXMLStreamReader(decoded(body));
  }

  /** S3 writes UTF-8. The XML parser would report other bytes on standard error. */
  private static Reader decoded(InputStream body) throws XMLStreamException {
    Reader text = new BufferedReader(new InputStreamReader(body, UTF_8.newDecoder()));
    try {
      text.mark(1);
      if (text.read() != BYTE_ORDER_MARK) {
        text.reset();
      }
      return text;
    } catch (IOException e) {
      throw new XMLStreamException(e);
    }
  }

  @Override
  public String nextChild() throws XMLStreamException {
    return reader.nextTag() == XMLStreamConstants.START_ELEMENT
        ? XmlReaders.localName(reader)
        : null;
  }

  @Override
  public String text() throws XMLStreamException {
    text.setLength(0);
    for (int event = reader.next();
        event != XMLStreamConstants.END_ELEMENT;
        event = reader.next()) {
      if (event == XMLStreamConstants.CHARACTERS
          || event == XMLStreamConstants.CDATA
          || event == XMLStreamConstants.SPACE) {
        text.append(reader.getTextCharacters(), reader.getTextStart(), reader.getTextLength());
      } else if (event == XMLStreamConstants.START_ELEMENT) {
        throw new XMLStreamException(
            "found the element " + reader.getLocalName() + " where text was expected");
      }
    }
    return text.toString();
  }

  @Override
  public void skip() throws XMLStreamException {
    int depth = 1;
    while (depth > 0) {
      int event = reader.next();
      if (event == XMLStreamConstants.START_ELEMENT) {
        depth++;
      } else if (event == XMLStreamConstants.END_ELEMENT) {
        depth--;
      }
    }
  }

  @Override
  public void finish() throws XMLStreamException {
    while (reader.hasNext()) {
      reader.next();
    }
    reader.close();
  }
}
