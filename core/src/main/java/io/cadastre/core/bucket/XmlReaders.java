package io.cadastre.core.bucket;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamReader;

/** Configures the JDK's parser for S3's documents, so that it takes linear time on any input. */
public final class XmlReaders {
  /** S3's elements have at most a few namespace declarations and a type. */
  private static final int MAX_ATTRIBUTES = 32;

  private XmlReaders() {}

  /** Its readers ignore a DTD, and read nothing external. Not thread-safe. */
  public static XMLInputFactory newFactory() {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    // Binding namespaces takes quadratic time, and exempts their declarations from the limit.
    factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
    factory.setProperty("jdk.xml.elementAttributeLimit", MAX_ATTRIBUTES);
    return factory;
  }

  /** The name of the current element, without the prefix that such a reader leaves in it. */
  public static String localName(XMLStreamReader reader) {
    String name = reader.getLocalName();
    return name.substring(name.indexOf(':') + 1);
  }
}
