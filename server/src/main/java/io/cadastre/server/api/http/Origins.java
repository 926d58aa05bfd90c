package io.cadastre.server.api.http;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Refusal;
import io.cadastre.server.api.http.transport.Request;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Refuses requests from other sites' pages in a local browser, because on loopback every caller is
 * trusted. Such a request has a foreign Origin header or, after DNS rebinding, a foreign Host.
 */
final class Origins {
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-fA-F:.%]+\\]");

  private Origins() {}

  /**
   * @param loopback whether the request was sent to a loopback address
   * @param hosts names of masters and of proxies in front of them
   * @throws Refusal with 421 or 403
   */
  static void check(
      Request request, boolean loopback, Supplier<? extends Collection<String>> hosts) {
    String asked = request.header("Host");
    String origin = request.header("Origin");
    if (origin != null
        && !isSenderOfEvents(request, origin)
        && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(asked)) {
      throw new Refusal(
          HttpStatus.FORBIDDEN, "Cross-origin requests from " + origin + " are not allowed");
    }
    if (asked == null || !loopback) {
      return;
    }
    String host = withoutPort(asked).toLowerCase(Locale.ROOT);
    if (!host.equals("localhost")
        && !host.equals("127.0.0.1")
        && !ADDRESS.matcher(host).matches()
        && hosts.get().stream().map(Origins::withoutPort).noneMatch(host::equalsIgnoreCase)) {
      throw new Refusal(
          HttpStatus.MISDIRECTED,
          "'"
              + host
              + "' is not a host name of this master; use localhost or its address, or add the name to "
              + ConfigKeys.HTTP_HOSTS.name());
    }
  }

  /** CloudEvents names its sender by a bare host. A browser sends a scheme too, or "null". */
  private static boolean isSenderOfEvents(Request request, String origin) {
    return request.path().startsWith(WebhookResource.PREFIX)
        && origin.contains(".")
        && !origin.contains(":");
  }

  private static String withoutPort(String host) {
    int colon = host.length() - 1;
    while (colon >= 0 && host.charAt(colon) >= '0' && host.charAt(colon) <= '9') {
      colon--;
    }
    return colon >= 0 && colon < host.length() - 1 && host.charAt(colon) == ':'
        ? host.substring(0, colon)
        : host;
  }
}
