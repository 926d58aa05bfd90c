package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** The encodings of S3's protocol: URLs, chunked bodies, XML and dates. */
final class BucketWire {
  static final DateTimeFormatter HTTP_DATE = utc("EEE, dd MMM yyyy HH:mm:ss 'GMT'");
  static final DateTimeFormatter XML_DATE = utc("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'");

  private BucketWire() {}

  private static DateTimeFormatter utc(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.US).withZone(ZoneOffset.UTC);
  }

  static Request request(String method, URI uri, Map<String, List<String>> raw, byte[] body) {
    Map<String, String> headers = new HashMap<>();
    raw.forEach(
        (name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
    headers.computeIfPresent("x-amz-copy-source", (name, value) -> decode(value));
    headers.computeIfPresent(
        "content-encoding",
        (name, value) -> value.replaceAll("aws-chunked, ?|,? ?aws-chunked", ""));
    headers.remove("content-encoding", "");
    boolean chunked = headers.getOrDefault("x-amz-content-sha256", "").startsWith("STREAMING-");
    return new Request(
        method,
        key(uri.getPath()),
        parameters(uri.getRawQuery()),
        headers,
        chunked ? joinChunks(body) : body);
  }

  /** The key in {@code BUCKET/KEY} or {@code /BUCKET/KEY}. */
  static String key(String path) {
    int slash = path.indexOf('/', 1);
    return slash < 0 ? "" : path.substring(slash + 1);
  }

  /** Decodes aws-chunked, ignoring its signatures and trailers. */
  private static byte[] joinChunks(byte[] body) {
    String text = new String(body, StandardCharsets.ISO_8859_1);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    int position = 0;
    while (position < body.length) {
      int end = text.indexOf("\r\n", position);
      int size = Integer.parseInt(text.substring(position, end).split(";", 2)[0], 16);
      if (size == 0) {
        break;
      }
      content.write(body, end + 2, size);
      position = end + 2 + size + 2;
    }
    return content.toByteArray();
  }

  /** Parses a query string, which may be null. */
  static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    if (query != null && !query.isEmpty()) {
      for (String parameter : query.split("&", -1)) {
        String[] sides = parameter.split("=", 2);
        parameters.put(decode(sides[0]), sides.length == 1 ? "" : decode(sides[1]));
      }
    }
    return parameters;
  }

  static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("%2F", "/");
  }

  /** An element that contains text. */
  static String field(String name, Object value) {
    return element(
        name,
        value
            .toString()
            .replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace(">", "&gt;")
            .replace("\r", "&#13;"));
  }

  /** An element that contains other elements. */
  static String element(String name, CharSequence... children) {
    return "<" + name + ">" + String.join("", children) + "</" + name + ">";
  }

  static Answer document(String root, CharSequence... children) {
    return Answer.of(200, element(root, children));
  }

  /** For each element with this name, the texts of its children by their names. */
  static List<Map<String, String>> parse(byte[] xml, String name) {
    NodeList found;
    try {
      DocumentBuilder parser = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder();
      parser.setErrorHandler(null);
      found = parser.parse(new ByteArrayInputStream(xml)).getElementsByTagName(name);
    } catch (SAXException | IOException e) {
      throw new BucketError(400, "MalformedXML");
    } catch (ParserConfigurationException e) {
      throw new IllegalStateException(e);
    }
    List<Map<String, String>> elements = new ArrayList<>();
    for (int i = 0; i < found.getLength(); i++) {
      Map<String, String> fields = new HashMap<>();
      for (Node child = found.item(i).getFirstChild();
          child != null;
          child = child.getNextSibling()) {
        fields.put(child.getNodeName(), child.getTextContent());
      }
      elements.add(fields);
    }
    return elements;
  }
}
