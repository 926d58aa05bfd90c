package io.cadastre.server.testing;

import io.cadastre.server.http.HttpEndpoint;
import java.lang.invoke.MethodHandles;

/** For tests with an HTTP server of their own. */
public final class JdkServers {
  private JdkServers() {}

  /**
   * Call it first: the JDK reads the settings of all its servers once, so masters that later tests
   * start in this process would lack theirs.
   */
  public static void configure() {
    try {
      MethodHandles.lookup().ensureInitialized(HttpEndpoint.class);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
