package io.cadastre.client;

import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import java.util.regex.Pattern;

/** Checks the client address of a master. */
final class MasterAddress {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.[0-9]{1,3}){3}|(0*:)+0*1");

  private MasterAddress() {}

  /** Whether the host is certainly this machine. Makes no DNS lookup. */
  static boolean isLoopback(HostPort address) {
    return LOOPBACK.matcher(address.host()).matches();
  }

  static HostPort parse(String text) {
    try {
      return HostPort.parse(text.strip());
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid(
          "masters", "host:port expected, got '" + text + "': " + e.getMessage());
    }
  }
}
