package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.util.DateTimeRfc1123;
import io.cadastre.core.memory.PageMemory;
import io.cadastre.ufs.azure.BlobPage.Item;
import io.cadastre.ufs.azure.BlobPage.Type;
import io.cadastre.ufs.objects.ObjectStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Parses a response to List Blobs within {@link PageMemory}. The SDK's parser needs the whole text
 * in memory, and keeps all properties and metadata of each blob. For one response.
 */
final class BlobPageParser {
  /** A full page with the most metadata that Azure allows has less than this. */
  static final int MAX_PAGE_BYTES = 64 << 20;

  /** Leaves room for a server that does not count prefixes against the size of a page. */
  private static final int MAX_ITEMS = 2 * Container.PAGE_BLOBS;

  private final XMLStreamReader xml;

  /** Of the item that is being read. */
  private boolean hasResourceType;

  private BlobPageParser(InputStream text) throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    xml = factory.createXMLStreamReader(text);
  }

  /**
   * Reads the body to its end. The caller closes it.
   *
   * @throws IllegalStateException if it is not a complete listing
   */
  static BlobPage parse(InputStream body) throws IOException {
    try (PageMemory.Page page = PageMemory.ofProcess().open(body, MAX_PAGE_BYTES)) {
      Optional<byte[]> whole = page.buffer();
      return new BlobPageParser(
              whole.isPresent() ? new ByteArrayInputStream(whole.get()) : page.stream())
          .page();
    } catch (XMLStreamException e) {
      if (e.getNestedException() instanceof IOException failure) {
        throw failure;
      }
      throw new IllegalStateException("it is not a complete listing: " + e.getMessage(), e);
    }
  }

  private BlobPage page() throws XMLStreamException {
    List<Item> items = null;
    String marker = null;
    if (nextChild() && xml.getLocalName().equals("EnumerationResults")) {
      while (nextChild()) {
        switch (xml.getLocalName()) {
          case "Blobs" -> items = items();
          case "NextMarker" -> marker = xml.getElementText();
          default -> skip();
        }
      }
    }
    if (items == null || marker == null) {
      throw new IllegalStateException("it is not a complete listing");
    }
    // The connection is only reused if its response was read to the end.
    while (xml.hasNext()) {
      xml.next();
    }
    items.sort(Comparator.comparing(Item::name));
    return new BlobPage(items, marker);
  }

  private List<Item> items() throws XMLStreamException {
    List<Item> items = new ArrayList<>();
    while (nextChild()) {
      switch (xml.getLocalName()) {
        case "Blob" -> items.add(item(false));
        case "BlobPrefix" -> items.add(item(true));
        default -> skip();
      }
      if (items.size() > MAX_ITEMS) {
        throw new IllegalStateException("it has more than " + MAX_ITEMS + " entries");
      }
    }
    return items;
  }

  private Item item(boolean prefix) throws XMLStreamException {
    String name = null;
    ObjectStatus properties = null;
    hasResourceType = false;
    boolean marked = false;
    while (nextChild()) {
      switch (xml.getLocalName()) {
        case "Name" -> name = name();
        case "Properties" -> properties = properties();
        case "Metadata" -> marked = marksFolder();
        default -> skip();
      }
    }
    if (name == null) {
      throw new IllegalStateException("an entry is listed without its name");
    }
    if (prefix) {
      return new Item(name, Type.PREFIX, null, hasResourceType);
    }
    if (properties == null) {
      throw new IllegalStateException("the blob '" + name + "' is listed without its length");
    }
    ObjectStatus status = properties.withKey(name);
    boolean folder = marked && status.size() == 0 && !status.isMarker();
    return new Item(name, folder ? Type.FOLDER : Type.BLOB, status, hasResourceType);
  }

  /** A name that XML cannot hold is percent-encoded. */
  private String name() throws XMLStreamException {
    boolean encoded = Boolean.parseBoolean(xml.getAttributeValue(null, "Encoded"));
    String text = xml.getElementText();
    return encoded ? URLDecoder.decode(text.replace("+", "%2B"), UTF_8) : text;
  }

  /** Returns a status without a key; null if there is no length. */
  private ObjectStatus properties() throws XMLStreamException {
    String length = "";
    String etag = "";
    String time = "";
    String created = "";
    String checksum = "";
    String type = "";
    while (nextChild()) {
      switch (xml.getLocalName()) {
        case "Content-Length" -> length = xml.getElementText();
        case "Etag" -> etag = xml.getElementText();
        case "Last-Modified" -> time = xml.getElementText();
        case "Creation-Time" -> created = xml.getElementText();
        case "Content-MD5" -> checksum = xml.getElementText();
        case "BlobType" -> type = xml.getElementText();
        case "ResourceType" -> hasResourceType = !xml.getElementText().isEmpty();
        default -> skip();
      }
    }
    Instant modified = time.isEmpty() ? null : new DateTimeRfc1123(time).getDateTime().toInstant();
    // Writes to other types of blob keep the checksum. An empty blob, such as _SUCCESS, is written
    // again as a signal.
    boolean identifies = type.equals("BlockBlob") && !checksum.isEmpty() && !length.equals("0");
    return length.isEmpty()
        ? null
        : new ObjectStatus(
            "", Long.parseLong(length), etag, modified, "", identifies ? checksum + created : "");
  }

  /** The names of metadata are case-insensitive, and keep the case in which they were written. */
  private boolean marksFolder() throws XMLStreamException {
    boolean marked = false;
    while (nextChild()) {
      if (xml.getLocalName().equalsIgnoreCase("hdi_isfolder")) {
        marked = Boolean.parseBoolean(xml.getElementText());
      } else {
        skip();
      }
    }
    return marked;
  }

  /** Enters the next child, or else leaves the current element and returns false. */
  private boolean nextChild() throws XMLStreamException {
    int event;
    do {
      event = xml.next();
    } while (event != XMLStreamConstants.START_ELEMENT && event != XMLStreamConstants.END_ELEMENT);
    return event == XMLStreamConstants.START_ELEMENT;
  }

  private void skip() throws XMLStreamException {
    for (int depth = 1; depth > 0; ) {
      depth += nextChild() ? 1 : -1;
    }
  }
}
