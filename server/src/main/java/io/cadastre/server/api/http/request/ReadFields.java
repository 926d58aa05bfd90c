package io.cadastre.server.api.http.request;

import static io.cadastre.server.api.http.request.Field.optional;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.MetadataReadLevel;
import io.cadastre.core.config.ReadLevelType;
import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The fields that every read has: its sync options, its consistency and its timeout. */
public final class ReadFields {
  private static final String INTERVAL = "syncInterval";
  private static final String SCOPE = "scope";
  private static final String LOAD_TYPE = "loadType";
  private static final String ALLOW_STALE = "allowStale";
  private static final String LEVEL = "readLevel";
  private static final String TIMEOUT = "timeout";

  private static final List<Field> ALL =
      List.of(
          optional(
                  INTERVAL,
                  Field.Type.DURATION,
                  "Syncs first if the last comparison with the store is older than this."
                      + " 0 always syncs; -1 sets no limit.")
              .alsoNamed("sync-interval"),
          optional(
              SCOPE,
              Field.Type.TEXT,
              "A new id for each job, such as a UUID. Its reads show the store as of the first one"
                  + " or later."),
          optional(
                  LOAD_TYPE,
                  Field.Type.TEXT,
                  "What to load from the store when no sync is due: NEVER, ONCE or ALWAYS.")
              .alsoNamed("load-type"),
          optional(
                  ALLOW_STALE,
                  Field.Type.FLAG,
                  "If the store does not respond in time, returns the known metadata with a"
                      + " `staleReason`.")
              .alsoNamed("allow-stale"),
          optional(
                  LEVEL,
                  Field.Type.TEXT,
                  "The consistency: linearizable (the default), bounded=2s or local.")
              .alsoNamed("read-level"),
          optional(TIMEOUT, Field.Type.DURATION, "The timeout of the request, such as 10s."));

  private ReadFields() {}

  /** These fields, and the ones that every read has. */
  public static List<Field> after(Field... own) {
    List<Field> fields = new ArrayList<>(List.of(own));
    fields.addAll(ALL);
    return fields;
  }

  public static SyncOptions sync(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    SyncOptions.Builder sync = SyncHeaders.of(exchange).setAllowStale(arguments.flag(ALLOW_STALE));
    arguments.millis(INTERVAL).ifPresent(sync::setIntervalMillis);
    sync.setScope(arguments.text(SCOPE));
    String type = arguments.text(LOAD_TYPE).toUpperCase(Locale.ROOT);
    if (!type.isEmpty()) {
      if (!type.matches("NEVER|ONCE|ALWAYS")) {
        throw MetadataException.invalid(
            arguments.sentName(LOAD_TYPE), "expected NEVER, ONCE or ALWAYS");
      }
      sync.setLoadType(LoadType.valueOf(type));
    }
    return sync.build();
  }

  /** The consistency of a read. */
  public record Level(ReadLevel level, int boundMillis) {}

  public static Level level(Arguments arguments) {
    String text = arguments.text(LEVEL);
    if (text.isEmpty()) {
      return new Level(ReadLevel.LINEARIZABLE, 0);
    }
    MetadataReadLevel level = ReadLevelType.read(text, arguments.sentName(LEVEL));
    if (level.kind() == MetadataReadLevel.Kind.SESSION) {
      throw MetadataException.invalid(
          arguments.sentName(LEVEL),
          "HTTP has no sessions; expected linearizable, bounded=2s or local");
    }
    return new Level(
        ReadLevel.valueOf(level.kind().name()), Math.toIntExact(level.bound().toMillis()));
  }

  /** 0 if the request has none. */
  public static int timeoutMillis(Arguments arguments) {
    return arguments
        .millis(TIMEOUT)
        .map(millis -> (int) Math.max(1, Math.min(Integer.MAX_VALUE, millis)))
        .orElse(0);
  }

  /** As {@link #sync}, for a read whose sync can outlast a call. */
  public static SyncOptions longSync(ApiExchange exchange) {
    SyncOptions.Builder sync = sync(exchange).toBuilder();
    exchange
        .header(ApiCalls.PROGRESS)
        .map(ApiCalls::progressMillis)
        .ifPresent(sync::setProgressMillis);
    exchange.header(ApiCalls.PROGRESS + "-Id").ifPresent(sync::setProgressId);
    return sync.build();
  }
}
