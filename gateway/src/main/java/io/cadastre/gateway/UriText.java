package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.Map;

/** Decodes the percent-encoded path and query of a request. */
final class UriText {
  private UriText() {}

  /**
   * Decodes text from a request's head, in which each character is one byte. Netty only removes the
   * escapes: it would replace invalid UTF-8, so that different keys became one.
   */
  static String decodePath(String text) {
    try {
      String bytes = QueryStringDecoder.decodeComponent(text.replace("+", "%2B"), ISO_8859_1);
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1))).toString();
    } catch (CharacterCodingException | IllegalArgumentException e) {
      throw new S3Error(400, "InvalidURI", "The URI is not percent-encoded UTF-8");
    }
  }

  static Map<String, String> decodeQuery(String text) {
    Map<String, String> query = new HashMap<>();
    for (String parameter : text.replace('+', ' ').split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      String name = decodePath(parts[0]);
      if (!parameter.isEmpty()
          && query.put(name, parts.length == 2 ? decodePath(parts[1]) : "") != null) {
        throw S3Error.invalid("The parameter " + name + " is given twice");
      }
    }
    return query;
  }
}
