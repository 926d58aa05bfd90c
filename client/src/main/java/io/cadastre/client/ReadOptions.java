package io.cadastre.client;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.SyncOptions;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * When a read syncs with the store, and how current its result must be.
 *
 * @param loadType what to load from the store when no sync is due
 * @param syncIntervalMillis the sync interval in milliseconds: -1 never syncs again, and 0 syncs on
 *     every access. If empty, the path's policy or the configuration applies
 * @param readLevel how current the result must be
 * @param boundMillis for BOUNDED, the maximum age of the result in milliseconds; otherwise 0
 * @param defaultLoadType replaces the master's load type if neither the call nor a policy of the
 *     path sets one
 * @param defaultSyncIntervalMillis the same for the sync interval
 * @param allowStale if the store gives no result within half of the call's timeout, return the
 *     known metadata with a {@link Served#staleReason} instead of failing
 * @param freshTables whatever the interval, compare the logs of Delta, Iceberg, Hudi, Paimon, Lance
 *     and Spark's file sink with the store on every access, and likewise everything else inside
 *     such a table except for the status of a known data file.
 * @param scope the id of a scope, or empty; see {@link #withNewScope}
 */
public record ReadOptions(
    LoadType loadType,
    OptionalLong syncIntervalMillis,
    ReadLevel readLevel,
    int boundMillis,
    LoadType defaultLoadType,
    OptionalLong defaultSyncIntervalMillis,
    boolean allowStale,
    boolean freshTables,
    String scope) {
  public static final ReadOptions DEFAULT =
      new ReadOptions(
          LoadType.LOAD_TYPE_DEFAULT,
          OptionalLong.empty(),
          ReadLevel.LINEARIZABLE,
          0,
          LoadType.LOAD_TYPE_DEFAULT,
          OptionalLong.empty(),
          false,
          false,
          "");

  public ReadOptions {
    check(syncIntervalMillis, "syncIntervalMillis");
    check(defaultSyncIntervalMillis, "defaultSyncIntervalMillis");
    Checks.require(boundMillis >= 0, "boundMillis", "0 or more milliseconds expected");
  }

  private static void check(OptionalLong interval, String field) {
    Checks.require(
        interval.isEmpty() || interval.getAsLong() >= -1,
        field,
        "-1 (never again), 0 (on every access) or milliseconds expected");
  }

  public ReadOptions withLoadType(LoadType newLoadType) {
    return new ReadOptions(
        newLoadType,
        syncIntervalMillis,
        readLevel,
        boundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        freshTables,
        scope);
  }

  public ReadOptions withSyncIntervalMillis(long newMillis) {
    return new ReadOptions(
        loadType,
        OptionalLong.of(newMillis),
        readLevel,
        boundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        freshTables,
        scope);
  }

  public ReadOptions withReadLevel(ReadLevel newLevel) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        newLevel,
        boundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        freshTables,
        scope);
  }

  /** Returns options with the level BOUNDED, which accept any result that is no older than this. */
  public ReadOptions withBoundMillis(int newBoundMillis) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        ReadLevel.BOUNDED,
        newBoundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        freshTables,
        scope);
  }

  public ReadOptions withDefaultLoadType(LoadType newLoadType) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        readLevel,
        boundMillis,
        newLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        freshTables,
        scope);
  }

  public ReadOptions withDefaultSyncIntervalMillis(long newMillis) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        readLevel,
        boundMillis,
        defaultLoadType,
        OptionalLong.of(newMillis),
        allowStale,
        freshTables,
        scope);
  }

  public ReadOptions withAllowStale(boolean newAllowStale) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        readLevel,
        boundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        newAllowStale,
        freshTables,
        scope);
  }

  /** Returns options that keep the logs of tables fresh, whatever the sync interval. */
  public ReadOptions withFreshTables(boolean newFreshTables) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        readLevel,
        boundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        newFreshTables,
        scope);
  }

  /**
   * Returns options for one job. Their reads show every change that a store had finished before the
   * first of them began, and share their requests to the store. They may miss later changes of
   * other programs, so a loop that polls must not use them.
   */
  public ReadOptions withNewScope() {
    return withScope(UUID.randomUUID().toString());
  }

  /** Returns options that join the {@link #scope} of another process; empty for no scope. */
  public ReadOptions withScope(String newScope) {
    return new ReadOptions(
        loadType,
        syncIntervalMillis,
        readLevel,
        boundMillis,
        defaultLoadType,
        defaultSyncIntervalMillis,
        allowStale,
        freshTables,
        newScope);
  }

  SyncOptions toProto() {
    SyncOptions.Builder sync =
        SyncOptions.newBuilder()
            .setLoadType(loadType)
            .setDefaultLoadType(defaultLoadType)
            .setAllowStale(allowStale)
            .setFreshTables(freshTables)
            .setScope(scope);
    syncIntervalMillis.ifPresent(sync::setIntervalMillis);
    defaultSyncIntervalMillis.ifPresent(sync::setDefaultIntervalMillis);
    return sync.build();
  }
}
