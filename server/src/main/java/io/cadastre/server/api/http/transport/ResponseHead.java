package io.cadastre.server.api.http.transport;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;

/**
 * The status line and the headers of one response. Used by one thread at a time.
 *
 * <p>Cadastre writes the headers itself, so that a small response is one buffer and one write.
 */
final class ResponseHead {
  private record Second(long number, String text) {}

  private static volatile Second latest = new Second(-1, "");

  /** Names and values in turn. */
  private final List<String> headers = new ArrayList<>(16);

  private String fixed = "";

  static void check(String name, String value) {
    if (value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
      throw new IllegalArgumentException("The header " + name + " contains a line break");
    }
  }

  void setFixed(FixedHeaders shared) {
    fixed = shared.lines();
  }

  /** Replaces a header of exactly this name. */
  void set(String name, String value) {
    check(name, value);
    for (int i = 0; i < headers.size(); i += 2) {
      if (headers.get(i).equals(name)) {
        headers.set(i + 1, value);
        return;
      }
    }
    headers.add(name);
    headers.add(value);
  }

  byte[] encode(int status) {
    StringBuilder text = new StringBuilder(640);
    text.append("HTTP/1.1 ").append(status).append(' ');
    text.append(HttpResponseStatus.valueOf(status).reasonPhrase());
    text.append("\r\nDate: ").append(date()).append("\r\n").append(fixed);
    for (int i = 0; i < headers.size(); i += 2) {
      text.append(headers.get(i)).append(": ").append(headers.get(i + 1)).append("\r\n");
    }
    return text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String date() {
    long millis = System.currentTimeMillis();
    Second second = latest;
    if (second.number() != millis / 1_000) {
      second = new Second(millis / 1_000, DateFormatter.format(new Date(millis)));
      latest = second;
    }
    return second.text();
  }
}
