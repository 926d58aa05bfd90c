package io.cadastre.ufs.s3.xml;

import javax.xml.stream.XMLStreamException;

/** The elements of an XML document in order, without attributes. Used once, by one thread. */
public interface Elements {
  /**
   * Enters the next child of the current element, or at first the root.
   *
   * @return its local name; null if the current element has ended, which leaves it
   */
  String nextChild() throws XMLStreamException;

  /** Returns the text of the element that was just entered, and leaves it. */
  String text() throws XMLStreamException;

  /** Leaves the element that was just entered. */
  void skip() throws XMLStreamException;

  /** Checks what follows the root. */
  void finish() throws XMLStreamException;
}
