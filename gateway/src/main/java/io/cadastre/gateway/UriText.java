package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** Decodes the percent-encoded path and query of a request. */
final class UriText {
  private UriText() {}

  /** Decodes text from a request's head, in which each character is one byte. */
  static String decodePath(String text) {
    ByteBuffer bytes = ByteBuffer.allocate(text.length());
    try {
      int i = 0;
      while (i < text.length()) {
        boolean escape = text.charAt(i) == '%';
        bytes.put((byte) (escape ? HexFormat.fromHexDigits(text, i + 1, i + 3) : text.charAt(i)));
        i += escape ? 3 : 1;
      }
      return UTF_8.newDecoder().decode(bytes.flip()).toString();
    } catch (CharacterCodingException | IllegalArgumentException | IndexOutOfBoundsException e) {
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
