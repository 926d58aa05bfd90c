package io.cadastre.server.http;

import io.cadastre.core.api.proto.SyncOptions;

/**
 * A client's sync settings, which apply to reads and changes alike. They are headers because
 * masters of earlier releases ignore an unknown header but refuse an unknown field.
 */
final class SyncHeaders {
  static final String INTERVAL = "Cadastre-Sync-Interval";
  static final String TABLES = "Cadastre-Sync-Tables";

  static final String AUXILIARY = "Cadastre-Auxiliary";

  private SyncHeaders() {}

  static SyncOptions.Builder of(ApiExchange exchange) {
    SyncOptions.Builder sync = SyncOptions.newBuilder();
    exchange
        .header(INTERVAL)
        .flatMap(text -> exchange.arguments().millis(INTERVAL, text))
        .ifPresent(sync::setIntervalMillis);
    exchange.header(TABLES).ifPresent(text -> sync.setFreshTables(Arguments.flag(TABLES, text)));
    exchange
        .header(AUXILIARY)
        .ifPresent(text -> sync.setAuxiliary(Arguments.flag(AUXILIARY, text)));
    return sync;
  }
}
