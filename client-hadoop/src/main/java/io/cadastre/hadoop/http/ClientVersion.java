package io.cadastre.hadoop.http;

/**
 * The first field of every request. A master that is older than this client refuses it before it
 * does anything else. scripts/release sets the version.
 */
final class ClientVersion {
  static final String FIELD = "clientVersion";
  static final String VERSION = "0.6.0";
  static final String QUERY = "?" + FIELD + "=" + VERSION;

  private ClientVersion() {}
}
