package io.cadastre.hadoop.config;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * Decides whom the requests of a file system name. As in HDFS, that is the user who created it.
 * Hadoop caches one file system for each user, so each {@code doAs} gets its own.
 */
public final class Identity {
  private Identity() {}

  /** The headers with the user and its groups; none if requests run as the token's own user. */
  public static Map<String, String> headers(Configuration configuration, UserGroupInformation user)
      throws IOException {
    boolean hasToken = !configuration.getTrimmed(Settings.TOKEN, "").isEmpty();
    Map<String, String> headers = new LinkedHashMap<>();
    if (impersonates(configuration, user) || !hasToken) {
      String name = user.getShortUserName();
      // HTTP drops the spaces around a header's value, so the call would run as another user.
      if (name.startsWith(" ") || name.endsWith(" ") || name.contains("\t")) {
        throw new IOException(
            "The user name '" + name + "' has a tab, or a space at its start or end; remove it");
      }
      headers.put("Cadastre-User", name);
      String groups = String.join(",", user.getGroupNames());
      if (!groups.isEmpty()) {
        headers.put("Cadastre-Groups", groups);
      }
    }
    return headers;
  }

  /** A job's own user, such as `yarn`, often differs from that of its token. */
  private static boolean impersonates(Configuration configuration, UserGroupInformation user)
      throws IOException {
    String choice = configuration.getTrimmed(Settings.IMPERSONATE, "proxy-user");
    switch (choice.toLowerCase(Locale.ROOT)) {
      case "proxy-user":
        return user.getRealUser() != null;
      case "always":
        return true;
      case "never":
        return false;
      default:
        throw new IOException(
            Settings.IMPERSONATE + ": expected proxy-user, always or never, got '" + choice + "'");
    }
  }
}
