package io.cadastre.server.state.admission;

import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import java.util.Locale;

/** A resource of one master that users share. */
public enum Limit {
  CALLS("calls in progress", ConfigKeys.CALLS_MAX),
  VIEWS("open listings", ConfigKeys.LIST_VIEWS_MAX);

  final String what;
  final ConfigKey<Integer> key;

  Limit(String what, ConfigKey<Integer> key) {
    this.what = what;
    this.key = key;
  }

  /** The value of the metrics' label. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
