package io.cadastre.ufs.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * The Apache Ozone that scripts/lib/with-ozone runs for all tests of a command. It cannot be
 * limited to loopback by its settings, so it shares a network namespace with the tests.
 */
final class SharedOzone {
  static final int S3_PORT = 9878;
  private static final int ADMIN_PORT = 9879;

  private SharedOzone() {}

  static String version() throws IOException {
    String version = System.getenv("CADASTRE_TEST_OZONE");
    if (version == null) {
      throw new IOException("run this test with scripts/lib/with-ozone");
    }
    return version;
  }

  /** Returns the bucket's name, which is this one with a number. */
  static String createBucket(String layout, String name) throws IOException {
    URI request = URI.create("http://127.0.0.1:" + ADMIN_PORT + "/" + layout + "?" + name);
    try (InputStream response = request.toURL().openStream()) {
      return new String(response.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
