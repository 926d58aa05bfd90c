package io.cadastre.server.api.call;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.transaction.access.Caller;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;

/**
 * The fields of one line of the audit log, and its format. Whatever a name contains, the line has a
 * bounded length, and the name cannot start another field or line.
 *
 * @param to the destination of a rename; null for other calls
 * @param stateIndex at which the call changed the state; 0 if it changed nothing
 */
record AuditLine(
    long millis,
    String user,
    String address,
    String operation,
    String path,
    String to,
    String result,
    long micros,
    String proof,
    String actor,
    String via,
    long stateIndex) {
  /** No valid path is longer. */
  private static final int MAX_CHARACTERS = NamespacePath.MAX_PATH_BYTES;

  /** The record, its place in the queue, and the headers of its strings. */
  private static final int FIXED_BYTES = 200;

  private static final DateTimeFormatter TO_SECONDS =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.").withZone(ZoneOffset.UTC);

  /** Thousands of lines share the text of one second. */
  private record Second(long epochSecond, String text) {}

  private static volatile Second lastSecond = new Second(Long.MIN_VALUE, "");

  /** Truncates the caller's texts immediately, so that a queued line holds little memory. */
  static AuditLine of(
      long millis,
      Caller caller,
      String operation,
      String path,
      String to,
      String result,
      long nanos,
      long stateIndex) {
    return new AuditLine(
        millis,
        truncated(caller.user()),
        caller.address(),
        operation,
        truncated(path),
        to == null ? null : truncated(to),
        result,
        nanos / 1_000,
        truncated(caller.proof()),
        truncated(caller.actor()),
        caller.via(),
        stateIndex);
  }

  private static String truncated(String text) {
    return text.length() <= MAX_CHARACTERS
        ? text
        : text.substring(0, MAX_CHARACTERS) + "...(" + text.length() + ")";
  }

  /** An estimate of the memory that the line holds while it is queued. */
  int heapBytes() {
    int characters = user.length() + path.length() + proof.length() + actor.length();
    return FIXED_BYTES + 2 * (characters + (to == null ? 0 : to.length()));
  }

  /** Appends the line, without a line break. */
  void appendTo(StringBuilder line, String node) {
    appendTime(line);
    appendEscaped(line.append(' ').append(node).append(" user="), user);
    line.append(" from=").append(address).append(" op=").append(operation);
    appendEscaped(line.append(" path="), path);
    if (to != null) {
      appendEscaped(line.append(" to="), to);
    }
    line.append(" result=").append(result).append(" micros=").append(micros);
    if (!proof.isEmpty()) {
      appendEscaped(line.append(" auth="), proof);
    }
    if (!actor.isEmpty()) {
      appendEscaped(line.append(" by="), actor);
    }
    if (!via.isEmpty()) {
      line.append(" via=").append(via);
    }
    if (stateIndex != 0) {
      line.append(" index=").append(stateIndex);
    }
  }

  private void appendTime(StringBuilder line) {
    long epochSecond = Math.floorDiv(millis, 1_000);
    Second second = lastSecond;
    if (second.epochSecond() != epochSecond) {
      second = new Second(epochSecond, TO_SECONDS.format(Instant.ofEpochSecond(epochSecond)));
      lastSecond = second;
    }
    int fraction = Math.floorMod(millis, 1_000);
    line.append(second.text());
    line.append(fraction / 100).append(fraction / 10 % 10).append(fraction % 10).append('Z');
  }

  private static void appendEscaped(StringBuilder line, String text) {
    int plainFrom = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || (c >= 0x7f && c <= 0x9f) || c == '\\' || c == 0x2028 || c == 0x2029) {
        line.append(text, plainFrom, i).append("\\u").append(HexFormat.of().toHexDigits(c));
        plainFrom = i + 1;
      }
    }
    // Appending a whole string is one array copy; appending a part of it is a loop.
    line.append(text.substring(plainFrom));
  }
}
