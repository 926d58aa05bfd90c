package io.cadastre.server.api.http.request;

import io.cadastre.core.api.proto.BalanceEffect;
import io.cadastre.core.api.proto.SyncOptions;
import java.util.Map;

/** A client's sync settings, which apply to reads and changes alike. */
final class SyncHeaders {
  static final String INTERVAL = "Cadastre-Sync-Interval";
  static final String TABLES = "Cadastre-Sync-Tables";

  static final String BALANCE = "Cadastre-Balance";

  private static final Map<String, BalanceEffect> EFFECTS =
      Map.of("neutral", BalanceEffect.SAVES_NOTHING, "cost", BalanceEffect.COSTS_A_REQUEST);

  private SyncHeaders() {}

  static SyncOptions.Builder of(ApiExchange exchange) {
    SyncOptions.Builder sync = SyncOptions.newBuilder();
    exchange
        .header(INTERVAL)
        .flatMap(text -> exchange.arguments().millis(INTERVAL, text))
        .ifPresent(sync::setIntervalMillis);
    exchange.header(TABLES).ifPresent(text -> sync.setFreshTables(Arguments.flag(TABLES, text)));
    exchange.header(BALANCE).map(EFFECTS::get).ifPresent(sync::setBalance);
    return sync;
  }
}
