package io.cadastre.core.config;

/** The component that reads a key. A key may have several scopes. */
public enum ConfigScope {
  /** Read by a master when it starts. */
  MASTER,
  /** Read by the command line. The Java client gets these settings from its builder. */
  CLIENT,
  /** May be set for a path and all below it with {@code path-conf set}. */
  POLICY
}
