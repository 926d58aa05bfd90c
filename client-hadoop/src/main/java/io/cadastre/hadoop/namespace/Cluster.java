package io.cadastre.hadoop.namespace;

import io.cadastre.hadoop.config.Identity;
import io.cadastre.hadoop.config.Scope;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.Masters;
import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.http.Savings;
import io.cadastre.hadoop.namespace.ListedEntry.Style;
import io.cadastre.hadoop.stack.SplitReaders;
import io.cadastre.hadoop.store.Mounts;
import io.cadastre.hadoop.store.StoreKinds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.functional.CallableRaisingIOE;

/**
 * The cluster's calls that a file system needs, by namespace path. Errors that have a meaning in
 * Hadoop are thrown as {@link Refusal}.
 */
public final class Cluster {
  /** Each failed attempt means that another writer has changed the file in the store. */
  private static final int MAX_REPLACE_ATTEMPTS = 5;

  /**
   * Tells the mount's balance that a lookup saves nothing, because the store gets its own request
   * anyway.
   */
  private static final Map<String, String> AUXILIARY =
      Collections.singletonMap("Cadastre-Balance", "neutral");

  private final Masters masters;
  private final StoreKinds kinds = new StoreKinds(this::mounts);
  private final String syncInterval;
  private final Scope scope;
  private final boolean checksAbsence;
  private final boolean checksPlans;
  private final SkippedEntries skipped;
  private final String timeout;
  private final Map<String, String> listHeaders = new LinkedHashMap<>();

  public Cluster(Configuration configuration, String scheme, UserGroupInformation user)
      throws IOException {
    masters = new Masters(configuration, Identity.headers(configuration, user));
    syncInterval = Settings.syncInterval(configuration);
    scope = new Scope(configuration, scheme);
    checksAbsence = Settings.checksAbsence(configuration);
    checksPlans = Settings.checksLength(configuration) && !syncsEveryCall();
    skipped = new SkippedEntries(configuration);
    timeout = Settings.timeoutMillis(configuration) + "ms";
    listHeaders.put("Cadastre-Fields", Style.LISTED_FIELDS);
    listHeaders.put("Accept", BlockDecoder.MEDIA_TYPE);
  }

  /** A status that the caller has requested, and that would have cost a request to the store. */
  public Entry requestedStatus(String path) throws IOException {
    try {
      Entry entry = new Entry(masters.get("/v1/status", scoped(planned(path))), kinds);
      if (entry.isDirectory()) {
        savings().ofStatusWithoutObject(path, false);
      }
      return entry;
    } catch (Refusal e) {
      if (e.is("NOT_FOUND")) {
        savings().ofStatusWithoutObject(path, true);
      }
      throw e;
    }
  }

  public StoreKinds kinds() {
    return kinds;
  }

  public Savings savings() {
    return masters.savings();
  }

  /** A status for a write or a copy. */
  public Entry status(String path) throws IOException {
    return auxiliaryStatus(planned(path));
  }

  /** Whether a change finds something at a path. No scope applies. */
  public boolean existsForChange(String path) throws IOException {
    return ifPresent(() -> status(path)).filter(entry -> !entry.isUploading()).isPresent();
  }

  private Entry auxiliaryStatus(Map<String, String> parameters) throws IOException {
    return new Entry(masters.get("/v1/status", parameters, AUXILIARY), kinds);
  }

  /**
   * The status of a path whose contents the caller needs. The master looks a missing path up in the
   * store exactly once, whether or not a sync is due. A known path costs no more than in {@link
   * #status}.
   */
  public Entry source(String path) throws IOException {
    return source(path, reading(path));
  }

  private Entry source(String path, Map<String, String> parameters) throws IOException {
    if (!checksAbsence) {
      return auxiliaryStatus(parameters);
    }
    parameters.put("confirmAbsence", "true");
    return verifyingConflict(path, () -> auxiliaryStatus(parameters));
  }

  /** Like {@link #source}, for a caller to which a directory means "not found" too. */
  public Entry sourceFile(String path) throws IOException {
    return sourceFile(path, reading(path));
  }

  private Entry sourceFile(String path, Map<String, String> parameters) throws IOException {
    Entry entry = source(path, parameters);
    return !entry.isFile() && checksAbsence && wasStale(path) ? source(path, parameters) : entry;
  }

  /**
   * Like {@link #sourceFile}, for a caller that verifies the entry in the store. The master does
   * not look a known object up, even on an exact mount.
   */
  public Entry opening(String path) throws IOException {
    Map<String, String> parameters = scoped(planned(path));
    parameters.put("verifies", "known");
    return sourceFile(path, parameters);
  }

  /** Whether a source exists, although the caller's last call may have missed it. */
  public boolean findsInStore(String path) throws IOException {
    return checksAbsence && !syncsEveryCall() && ifPresent(() -> source(path)).isPresent();
  }

  private boolean syncsEveryCall() {
    return syncInterval.matches("0+[a-z]*");
  }

  private static Optional<Entry> ifPresent(CallableRaisingIOE<Entry> lookup) throws IOException {
    try {
      return Optional.of(lookup.apply());
    } catch (Refusal e) {
      if (e.is("NOT_FOUND") || e.is("NOT_A_DIRECTORY")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Makes a call, and repeats it once if only a stale entry at or above the path was in its way.
   */
  public <T> T verifyingConflict(String path, CallableRaisingIOE<T> call) throws IOException {
    try {
      return call.apply();
    } catch (Refusal e) {
      if ((e.is("ALREADY_EXISTS") || e.is("NOT_A_DIRECTORY")) && wasStale(path)) {
        return call.apply();
      }
      throw e;
    }
  }

  /**
   * Refreshes the entry at a path, or the file above it. Returns whether the store has lost that
   * entry, or has replaced it. At the interval 0, the caller's last call has just synced it.
   */
  public boolean wasStale(String path) throws IOException {
    Optional<Entry> known = syncsEveryCall() ? Optional.empty() : knownAtOrAbove(path);
    if (!known.isPresent()) {
      return false;
    }
    Optional<Entry> now = ifPresent(() -> refresh(known.get().path()));
    return !now.isPresent() || now.get().id() != known.get().id();
  }

  private Optional<Entry> knownAtOrAbove(String path) throws IOException {
    Map<String, String> parameters = reading(path);
    parameters.put("syncInterval", "-1");
    parameters.put("loadType", "NEVER");
    Map<String, String> headers = new LinkedHashMap<>(AUXILIARY);
    headers.put(Settings.SYNC_TABLES_HEADER, "false");
    try {
      return Optional.of(new Entry(masters.get("/v1/status", parameters, headers), kinds));
    } catch (Refusal e) {
      if (e.is("NOT_FOUND")) {
        return Optional.empty();
      } else if (e.is("NOT_A_DIRECTORY")) {
        return knownAtOrAbove(path.substring(0, path.lastIndexOf('/')));
      }
      throw e;
    }
  }

  /** The status of an entry on which the caller has these rights; otherwise a refusal. */
  public Entry access(String path, FsAction rights) throws IOException {
    return access(reading(path), rights);
  }

  /** Like {@link #access}, for an entry that the caller has just synced. */
  public Entry knownAccess(String path, FsAction rights) throws IOException {
    Map<String, String> parameters = reading(path);
    parameters.put("syncInterval", "-1");
    return access(parameters, rights);
  }

  private Entry access(Map<String, String> parameters, FsAction rights) throws IOException {
    parameters.put("access", rights.SYMBOL);
    return new Entry(masters.get("/v1/status", parameters), kinds);
  }

  /**
   * Sends a mkdir or a create with both modes, because a default ACL replaces the umask.
   *
   * @param mode from {@link FsCreateModes#applyUMask}
   */
  public Map<String, Object> create(String route, FsPermission mode, Object... members)
      throws IOException {
    List<Object> all = new ArrayList<>(Arrays.asList(members));
    Collections.addAll(all, "mode", octal(mode), "unmaskedMode", octal(mode.getUnmasked()));
    return change(route, all.toArray());
  }

  /** The status after a comparison with the store, whatever the sync interval. */
  public Entry refresh(String path) throws IOException {
    Map<String, String> parameters = reading(path);
    parameters.put("syncInterval", "0");
    return auxiliaryStatus(parameters);
  }

  /**
   * Like {@link #refresh}, for a file that its reader has found to be gone or to have another
   * length. Fails with OUT_OF_SYNC if the caller's plan is stale.
   */
  public Entry refreshChanged(Entry file) throws IOException {
    Map<String, String> parameters = file.isExact() ? reading(file.path()) : planned(file.path());
    parameters.put("syncInterval", "0");
    return auxiliaryStatus(parameters);
  }

  /** Like {@link #refresh}, but empty if the path does not exist or the call fails. */
  public Optional<Entry> tryRefresh(String path) {
    try {
      return Optional.of(refresh(path));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Compares a directory's entries with the store, whatever the sync interval. */
  public void refreshChildren(String path) throws IOException {
    Map<String, String> parameters = reading(path);
    parameters.put("syncInterval", "0");
    parameters.put("limit", "1");
    masters.lines(
        "/v1/list",
        parameters,
        listHeaders,
        response -> {
          new ListResponse(path, response, null, 0).close();
          return null;
        });
  }

  /** Deletes a file. Fails with INODE_CHANGED if it is no longer the version of this entry. */
  public void deleteVersion(Entry file) throws IOException {
    change("delete", "path", file.path(), "id", file.id(), "fingerprint", file.fingerprint());
  }

  /** The error of a move whose source is no longer the version that it has copied. */
  public static IOException changed(Object source) {
    return new IOException(
        source
            + " was not deleted, because it was written during its copy: by another program, or"
            + " because the destination is another name of the same file");
  }

  /** The user whose permissions apply. With a token, that need not be the engine's user. */
  public String user() throws IOException {
    return (String) masters.get("/v1/whoami", Collections.emptyMap()).get("user");
  }

  /** Whether the caller has the rights of one of these users, as that user or as a superuser. */
  public boolean isOneOf(String... users) throws IOException {
    Map<String, Object> caller = masters.get("/v1/whoami", Collections.emptyMap());
    return Boolean.TRUE.equals(caller.get("superuser"))
        || Arrays.asList(users).contains((String) caller.get("user"));
  }

  /** Renames over any file that the store has at the destination, in one change. */
  public void replace(String source, String destination) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        change("rename", "source", source, "destination", destination, "overwrite", true);
        return;
      } catch (Refusal e) {
        boolean stale = e.is("INODE_CHANGED") || e.is("ALREADY_EXISTS");
        if (!stale || attempt == MAX_REPLACE_ATTEMPTS) {
          throw e;
        }
        tryRefresh(source);
        tryRefresh(destination);
      }
    }
  }

  /** Like {@link #count}, for a caller that reports the totals. */
  public Map<String, Object> completeCount(String path) throws IOException {
    Map<String, Object> count = masters.get("/v1/count", scoped(reading(path)));
    skipped.check(path, count);
    return count;
  }

  public Map<String, Object> count(String path) throws IOException {
    return masters.get("/v1/count", reading(path));
  }

  /** Lists a directory, or a single file. Read the listing to its end, or close it. */
  public Listing list(String path, boolean recursive) throws IOException {
    return new Listing(
        path,
        skipped,
        (last, entries) ->
            masters.lines(
                "/v1/list",
                listing(path, recursive, last),
                listHeaders,
                response -> new ListResponse(path, response, last, entries)));
  }

  /**
   * Lists a directory at one state. The caller has seen nothing yet, so a broken listing restarts.
   */
  public List<ListedEntry> listAll(String path) throws IOException {
    return listAll(path, listing(path, false, null), skipped::check);
  }

  /** Like {@link #listAll}, whatever the sync interval. Fails if the listing skips any entry. */
  public List<ListedEntry> listCompletely(String path) throws IOException {
    Map<String, String> parameters = reading(path);
    parameters.put("syncInterval", "0");
    return listAll(path, parameters, SkippedEntries::refuse);
  }

  /**
   * Like {@link #listAll}, for what matches a pattern or its first components below a directory.
   */
  public List<ListedEntry> listMatching(String path, String pattern) throws IOException {
    Map<String, String> parameters = scoped(reading(path));
    parameters.put("pattern", pattern);
    return listAll(path, parameters, skipped::check);
  }

  private List<ListedEntry> listAll(
      String path, Map<String, String> parameters, SkippedEntries.Check check) throws IOException {
    List<ListedEntry> entries = new ArrayList<>();
    Map<String, Object> lastLine =
        masters.lines(
            "/v1/list",
            parameters,
            listHeaders,
            response -> {
              entries.clear();
              try (ListResponse listed = new ListResponse(path, response, null, 0)) {
                for (ListedEntry entry = listed.next(); entry != null; entry = listed.next()) {
                  entries.add(entry);
                }
                return listed.lastLine();
              }
            });
    check.check(path, lastLine);
    return entries;
  }

  /** The mount table. */
  public Mounts mounts() throws IOException {
    return new Mounts((List<?>) masters.get("/v1/mounts", Collections.emptyMap()).get("mounts"));
  }

  /** Sends a mutation. The members are alternating names and values; null values are omitted. */
  public Map<String, Object> change(String route, Object... members) throws IOException {
    Map<String, Object> body = new LinkedHashMap<>();
    for (int i = 0; i < members.length; i += 2) {
      body.put((String) members[i], members[i + 1]);
    }
    return masters.post("/v1/" + route, body);
  }

  /** Formats a mode as the four octal digits that the HTTP API expects. */
  public static String octal(FsPermission mode) {
    return Integer.toOctalString(010000 | mode.toShort()).substring(1);
  }

  private Map<String, String> reading(String path) {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("path", path);
    parameters.put("timeout", timeout);
    if (!syncInterval.isEmpty()) {
      parameters.put("syncInterval", syncInterval);
    }
    return parameters;
  }

  /** For a status that the master refuses if a task reads by a stale plan. */
  private Map<String, String> planned(String path) {
    Map<String, String> parameters = reading(path);
    if (checksPlans && SplitReaders.isCalling()) {
      parameters.put("readsSplit", "true");
    }
    return parameters;
  }

  /** For a listing, or a status that the program has requested. */
  private Map<String, String> scoped(Map<String, String> parameters) throws IOException {
    String id = scope.current();
    if (!id.isEmpty()) {
      parameters.put("scope", id);
    }
    return parameters;
  }

  private Map<String, String> listing(String path, boolean recursive, ListedEntry after)
      throws IOException {
    Map<String, String> parameters = after == null ? scoped(reading(path)) : reading(path);
    if (recursive) {
      parameters.put("recursive", "true");
    }
    if (after != null) {
      // The listing has synced when it began.
      parameters.put("syncInterval", "-1");
      parameters.put("after", after.path());
    }
    return parameters;
  }
}
