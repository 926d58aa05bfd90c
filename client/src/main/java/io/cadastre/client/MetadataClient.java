package io.cadastre.client;

import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.EffectiveProperties;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.Identity;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.api.proto.Policies;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.api.proto.TokenList;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.token.AccessToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A client of a Cadastre cluster. It finds the leader, keeps one pipelined stream to it, and sends
 * suitable reads to followers. It retries failed attempts within a call's timeout, where that is
 * safe. Each logical call has one operation id, so a retried mutation takes effect only once.
 *
 * <p>The methods block. {@link #async()} offers the same calls as futures, and {@link #submit} and
 * {@link #batch} take {@link Operation}s. The client is thread-safe, and one is enough for a
 * process. A failed call throws a {@link io.cadastre.core.error.MetadataException}. OUTCOME_UNKNOWN
 * means that a mutation timed out, and may or may not have taken effect.
 *
 * <p>{@link #withTimeout} and similar methods return views that share this client's connections.
 * Only the client that {@link MetadataClientBuilder#build} returned closes them.
 *
 * <p>After OUTCOME_UNKNOWN, a change can still take effect while its path is locked, or while its
 * request is delayed in the network. The leader refuses such a request from about a second after
 * this client's next change.
 */
public final class MetadataClient implements AutoCloseable {
  private final CallEngine engine;
  private final CallSettings call;
  private final boolean owner;

  private MetadataClient(CallEngine engine, CallSettings call, boolean owner) {
    this.engine = engine;
    this.call = call;
    this.owner = owner;
  }

  public static MetadataClientBuilder builder() {
    return new MetadataClientBuilder();
  }

  /** Returns a view whose calls have this timeout, which includes retries. */
  public MetadataClient withTimeout(Duration timeout) {
    ClientSettings.positive(timeout, "timeout");
    return view(call.withTimeout(timeout));
  }

  /** Returns a view that calls as another user. */
  public MetadataClient withCaller(CallerIdentity caller) {
    return view(call.withCaller(caller));
  }

  /**
   * Returns a view with retries on or off. Without retries, it sends each call once and reports the
   * error unchanged.
   */
  public MetadataClient withRetries(boolean retries) {
    return view(call.withRetries(retries));
  }

  /**
   * Returns a view that sends all calls only to this master (host:port), whether or not it is the
   * leader. If that master was unreachable, the view tries it again immediately.
   */
  public MetadataClient pinnedTo(String master) {
    MasterChannel pin = engine.master(master);
    pin.endBackoff();
    return view(call.withPin(pin));
  }

  /**
   * Returns a view that syncs the paths of each change with their store first, as these options
   * specify. Only the interval, the load type and the defaults of both are used. Without such a
   * view, the path's policies and the master's configuration apply.
   */
  public MetadataClient withSyncOfChanges(ReadOptions options) {
    return view(call.withSyncOfChanges(options));
  }

  /**
   * Returns a view with these default options for reads such as {@code getStatus(path)}, {@code
   * list(path)} and {@code listMounts()}.
   */
  public MetadataClient withReadOptions(ReadOptions options) {
    return view(call.withReads(options));
  }

  /**
   * Returns a view that sends reads to the given masters. The choice affects only the load: all
   * masters give the same guarantees at each read level. A pinned view needs {@link ReadFrom#ANY}
   * to read from a follower.
   */
  public MetadataClient withReadFrom(ReadFrom masters) {
    return view(call.withReadFrom(masters));
  }

  /** Returns the same calls as futures. */
  public AsyncMetadata async() {
    return new AsyncMetadata(this);
  }

  /** Returns the calls on the keys of an object store, for an entry of {@link #listMounts}. */
  public BucketKeys keys(MountEntry mount) {
    return new BucketKeys(this, mount);
  }

  /** Returns the calls that create and watch change feeds. */
  public Feeds feeds() {
    return new Feeds(this, call.timeout());
  }

  /** Returns the calls for operators: membership, the journal and reports. */
  public AdminClient admin() {
    return new AdminClient(engine, call);
  }

  /** Returns the newest state index in any response to this client; 0 before the first response. */
  public long lastSeenIndex() {
    return engine.lastSeenIndex();
  }

  /**
   * Returns a printable session token for another process. A client that is built with it ({@link
   * MetadataClientBuilder#session}) sees at least what this client has seen, on any master.
   */
  public String session() {
    return engine.session(call).toString();
  }

  /**
   * Sends an operation. The future completes as described in {@link AsyncMetadata}. If more than
   * {@link MetadataClientBuilder#maxOutstanding} calls are unanswered, it fails with BUSY and
   * nothing is sent.
   */
  public <T> CompletableFuture<Answer<T>> submit(Operation<T> operation) {
    return engine.submit(operation, call);
  }

  /**
   * Sends many operations in order, in as few frames as possible, and returns their futures in the
   * same order. The batch is not atomic. Each operation is retried separately, so a failover can
   * reorder them. If one operation depends on another, wait for the first before you send the
   * second.
   */
  public <T> List<CompletableFuture<Answer<T>>> batch(List<Operation<T>> operations) {
    List<CompletableFuture<Answer<T>>> answers = new ArrayList<>(operations.size());
    for (Operation<T> operation : operations) {
      answers.add(submit(operation));
    }
    return answers;
  }

  /**
   * Sends an operation and waits for its response. Must not be called from a callback on the I/O
   * thread.
   */
  public <T> Answer<T> call(Operation<T> operation) {
    return engine.await(operation, call);
  }

  public Answer<FileStatus> getStatus(String path) {
    return getStatus(path, call.reads());
  }

  public Answer<FileStatus> getStatus(String path, ReadOptions options) {
    return call(Operation.getStatus(path, options));
  }

  public Answer<Boolean> exists(String path) {
    return exists(path, call.reads());
  }

  public Answer<Boolean> exists(String path, ReadOptions options) {
    return call(Operation.exists(path, options));
  }

  /**
   * Blocks until a path exists and is not an incomplete file. It also finds a path that another
   * program creates in the store, whatever the sync settings are. After its first check, it retries
   * an unavailable cluster or store until the timeout, and then throws that error.
   *
   * @param timeout zero checks once
   * @return the path's status; empty if it is still absent or incomplete at the timeout
   */
  public Optional<Answer<FileStatus>> waitFor(String path, Duration timeout) {
    return waitFor(path, timeout, error -> {});
  }

  /**
   * As {@link #waitFor(String, Duration)}.
   *
   * @param retried receives each error after which the wait continues, on the client's I/O thread
   */
  public Optional<Answer<FileStatus>> waitFor(
      String path, Duration timeout, Consumer<MetadataException> retried) {
    return new PathWait(engine, call, path, timeout, retried).run();
  }

  CompletableFuture<Optional<Answer<FileStatus>>> startWait(String path, Duration timeout) {
    return new PathWait(engine, call, path, timeout, error -> {}).start();
  }

  /**
   * Counts the loaded entries at and below a path. Fails with PERMISSION_DENIED if the caller may
   * not list one of the directories.
   */
  public Answer<CountResult> count(String path) {
    return count(path, call.reads());
  }

  public Answer<CountResult> count(String path, ReadOptions options) {
    return call(Operation.count(path, options));
  }

  /** Counts a subtree, and can also return its largest entries or skip unreadable directories. */
  public Answer<CountResult> count(String path, CountOptions options) {
    return call(Operation.count(path, options));
  }

  public Answer<Done> createDirectory(String path) {
    return createDirectory(path, DirectoryOptions.DEFAULT);
  }

  public Answer<Done> createDirectory(String path, DirectoryOptions options) {
    return call(Operation.createDirectory(path, options));
  }

  public Answer<Done> createFile(String path) {
    return createFile(path, FileOptions.DEFAULT);
  }

  public Answer<Done> createFile(String path, FileOptions options) {
    return call(Operation.createFile(path, options));
  }

  /**
   * Reports that the store has the writer's file for an incomplete entry, outside object stores. If
   * the writer dies, the entry then does not hide another file at that path.
   */
  public Answer<Done> noteOpened(String path, long inodeId) {
    return call(Operation.noteOpened(path, inodeId));
  }

  public Answer<Done> completeFile(String path, CompleteOptions options) {
    return call(Operation.completeFile(path, options));
  }

  /**
   * Ends an upload that {@link FileOptions#withOverwrite} has begun in an object store, so that
   * reads stop checking its key. Call it only if no request that publishes the object can still
   * arrive.
   */
  public Answer<Done> abortUpload(String path) {
    return call(Operation.abortUpload(path));
  }

  /**
   * Begins up to 1,000 uploads to one bucket's mount, or none: checks the permissions, and creates
   * the missing parents. Existing files stay until {@link #commitUploads}.
   */
  public Answer<Done> beginUploads(List<String> paths) {
    return call(Operation.beginUploads(paths));
  }

  /** Records the objects of these uploads, or none if the bucket lacks one. */
  public Answer<Done> commitUploads(List<String> paths) {
    return call(Operation.commitUploads(paths));
  }

  /**
   * Deletes up to 1,000 complete files of one bucket's mount with a few requests. If {@link
   * #delete} would refuse one of them, none is deleted.
   */
  public Answer<Done> deleteFiles(List<String> paths) {
    return call(Operation.deleteFiles(paths));
  }

  /**
   * Reports up to 1,000 paths that another program has created, changed or deleted in a store. The
   * next access syncs them, and so does the leader in the background.
   *
   * @param recursive whether everything below the paths may have changed too
   */
  public Answer<Done> invalidate(List<String> paths, boolean recursive) {
    return call(Operation.invalidate(paths, recursive));
  }

  public Answer<Done> delete(String path, DeleteOptions options) {
    return call(Operation.delete(path, options));
  }

  /**
   * Renames a file or directory.
   *
   * @param overwrite replace an existing file, or replace an empty directory with a directory
   */
  public Answer<Done> rename(String source, String destination, boolean overwrite) {
    return call(Operation.rename(source, destination, overwrite));
  }

  public Answer<Done> setAttributes(String path, AttributeChanges changes) {
    return call(Operation.setAttributes(path, changes));
  }

  public Answer<Done> mount(String path, String storeUri, MountOptions options) {
    return call(Operation.mount(path, storeUri, options));
  }

  public Answer<Done> updateMount(String path, MountChanges changes) {
    return call(Operation.updateMount(path, changes));
  }

  public Answer<Done> unmount(String path) {
    return call(Operation.unmount(path));
  }

  /**
   * Has every master try what a mount needs from its store; only the leader tests writes. The
   * report's masters show which were not checked. A failed check is part of the report, and not an
   * exception. The checks end within this client's timeout. Only for superusers.
   */
  public Answer<MountCheckReport> checkMount(MountCheckRequest request) {
    return call(Operation.checkMount(request));
  }

  public Answer<MountTable> listMounts() {
    return call(Operation.listMounts(call.reads()));
  }

  /**
   * Like {@link #listMounts}, with each mount's state and balance. It takes a call to every master.
   */
  public Answer<MountTable> listMountStates() {
    return call(Operation.listMountStates(call.reads()));
  }

  public Answer<Done> setPolicy(String path, Map<String, String> properties) {
    return call(Operation.setPolicy(path, properties));
  }

  /** Removes these keys from the path's policy, or all of its keys if none are given. */
  public Answer<Done> unsetPolicy(String path, Collection<String> keys) {
    return call(Operation.unsetPolicy(path, keys));
  }

  /** Returns the policies at or below the path, or all policies if the path is empty. */
  public Answer<Policies> listPolicies(String path) {
    return call(Operation.listPolicies(path, call.reads()));
  }

  /** Returns the policy values that apply to a path, and the origin of each. */
  public Answer<EffectiveProperties> effectivePolicy(String path) {
    return call(Operation.effectivePolicy(path));
  }

  /**
   * Creates an access token for a user. The client generates the token and sends only its digest,
   * so the token cannot be retrieved later. When this method returns, every reachable master
   * accepts the token.
   *
   * @param life how long the token is valid; zero means 90 days
   */
  public AccessToken createToken(String user, Collection<String> groups, Duration life) {
    AccessToken token = AccessToken.create();
    call(Operation.createToken(token, user, groups, life));
    awaitAllMasters();
    return token;
  }

  /** Revokes the token with this id on all masters, also for open streams. */
  public Answer<Done> revokeToken(String id) {
    Answer<Done> answer = call(Operation.revokeToken(id));
    awaitAllMasters();
    return answer;
  }

  /**
   * Waits until each master has applied what this client has seen. Skips masters that do not
   * respond.
   */
  private void awaitAllMasters() {
    ReadOptions seen = ReadOptions.DEFAULT.withReadLevel(ReadLevel.SESSION);
    MetadataClient any =
        withReadFrom(ReadFrom.ANY).withRetries(false).withTimeout(Duration.ofSeconds(1));
    List<CompletableFuture<Boolean>> masters =
        engine.masters().configured().stream()
            .map(master -> any.pinnedTo(master.address()).submit(Operation.listMounts(seen)))
            .map(answer -> answer.handle((mounts, failure) -> failure == null))
            .toList();
    masters.forEach(CompletableFuture::join);
  }

  /** Returns the control for the cluster's read-only switch. */
  public ReadOnlyControl readOnly() {
    return new ReadOnlyControl(this, call.timeout());
  }

  /** Returns the cluster's tokens. Callers who are not superusers see only their own. */
  public Answer<TokenList> listTokens() {
    return call(Operation.listTokens());
  }

  /** Returns the user and the groups with which the cluster runs this client's calls. */
  public Answer<Identity> whoAmI() {
    return call(Operation.whoAmI());
  }

  /**
   * Lists a directory page by page. For a file, the listing has that one entry. The stream fetches
   * pages as they are read, so its memory use does not depend on the size of the directory. The
   * call's timeout applies to each page. Close the stream.
   */
  public ListStream list(String path, ListOptions options) {
    return new ListStream(engine, call, path, "", options);
  }

  public ListStream list(String path) {
    return list(path, ListOptions.DEFAULT.withRead(call.reads()));
  }

  /** As {@link #list(String)}, for the names that begin with a prefix. */
  public ListStream listByPrefix(String path, String prefix) {
    return list(path, ListOptions.DEFAULT.withRead(call.reads()).withPrefix(prefix));
  }

  /**
   * Lists the entries below a directory that match a pattern or its first components, such as
   * <code>day=*&#47;*.csv</code>. They have paths, and the order of a recursive listing. With
   * {@link ListOptions#recursive}, everything below each match is listed too.
   */
  public ListStream listMatching(String path, String pattern, ListOptions options) {
    Checks.require(pattern != null && !pattern.isEmpty(), "pattern", "a relative pattern expected");
    return new ListStream(engine, call, path, pattern, options);
  }

  /** As {@link #listMatching(String, String, ListOptions)}, with the client's read options. */
  public ListStream listMatching(String path, String pattern) {
    return listMatching(path, pattern, ListOptions.DEFAULT.withRead(call.reads()));
  }

  /**
   * Loads a path's metadata from its store, and blocks until the load ends. The call's timeout
   * covers finding the leader and starting the load. After that, the call waits as long as the
   * master confirms that it is the leader.
   *
   * <p>After a leader change, the call waits for the new leader to finish the load. A dry run, or a
   * call without retries, fails with UNAVAILABLE instead, and the changes made so far remain. If
   * the summary has an error, {@code progress} receives the summary before the error is thrown.
   *
   * @param progress receives each message from the master, including the last, on the calling
   *     thread
   * @return the last message, which is marked as finished and has the counts and the first failures
   */
  public LoadMetadataProgress loadMetadata(
      String path, LoadOptions options, Consumer<LoadMetadataProgress> progress) {
    return new LoadMetadataCall(this, engine, call, path, options).run(progress);
  }

  /** Starts a background load, which survives leader changes. The response has its task id. */
  public Answer<Done> startLoad(String path, LoadOptions options) {
    return call(Operation.startLoad(path, options));
  }

  /**
   * Changes the owner, group and mode of a subtree, as {@code chown -R} and {@code chmod -R} do.
   * Symbolic links stay unchanged. Blocks until the change ends. The call's timeout applies to the
   * start and to each progress check. The cluster finishes the change even if this process exits.
   *
   * @param progress receives each progress report, including the last, on the calling thread
   * @return the task, with its counts (updated: entries that were changed; failed: entries that
   *     could not be changed) and the first failures. Its state is CANCELLED if it was cancelled
   */
  public LoadTask changeTree(String path, TreeChanges changes, Consumer<LoadTask> progress) {
    return new ChangeTreeCall(this).run(path, changes, progress);
  }

  /**
   * Starts the change of {@link #changeTree} without waiting. {@link #listTasks} reports its
   * progress.
   */
  public Answer<Done> startChange(String path, TreeChanges changes) {
    return call(Operation.startChange(path, changes));
  }

  /** Cancels a background load or recursive change. The changes that it has made remain. */
  public Answer<Done> cancelTask(long taskId) {
    return call(Operation.cancelTask(taskId));
  }

  /**
   * Requests that a rename or recursive delete that is running in a store stops. {@link #listTasks}
   * lists such changes. The call that started the change receives the outcome.
   *
   * @param path the path that is being deleted, or the source or destination of the rename
   */
  public Answer<Done> cancelChange(String path) {
    return call(Operation.cancelChange(path));
  }

  /**
   * Returns waiting, running and finished loads, sync schedules, and mounts with blocked deletes.
   *
   * @param taskId return only this background load, with its failures; 0 returns all
   * @param endedMax the maximum number of finished loads, of which the newest are returned; 0
   *     returns all that are retained
   */
  public Answer<TaskList> listTasks(long taskId, int endedMax) {
    return call(Operation.listTasks(taskId, endedMax));
  }

  /**
   * Compares the namespace with the store and changes neither. Blocks until done, as {@link
   * #loadMetadata} does. The master waits for the consumer, so memory use is constant on both
   * sides.
   *
   * <p>Fails with PERMISSION_DENIED if the caller may not list the path. Only a superuser may
   * compare a subtree, or a path that has not been loaded.
   *
   * @param recursive compare the whole subtree, not only the path and its children
   * @param differences receives each difference, on the calling thread
   * @return the counts and the first failures, which name the paths that could not be compared
   */
  public LoadMetadataProgress diff(
      String path, boolean recursive, Consumer<Difference> differences) {
    return new DiffCall(engine, call, path, recursive).run(differences);
  }

  /**
   * Closes the connections. Calls in progress fail, and mutations that were already sent fail with
   * OUTCOME_UNKNOWN.
   */
  @Override
  public void close() {
    if (owner) {
      engine.close();
    }
  }

  ReadOptions reads() {
    return call.reads();
  }

  private MetadataClient view(CallSettings settings) {
    return new MetadataClient(engine, settings, false);
  }

  static MetadataClient open(
      ClientSettings settings,
      ReadOptions syncOfChanges,
      ReadOptions reads,
      ReadFrom readFrom,
      SessionToken session) {
    CallSettings call =
        new CallSettings(
            settings.caller().toProto(),
            settings.callTimeout(),
            settings.retry().enabled(),
            syncOfChanges.toProto(),
            reads,
            readFrom,
            null);
    return new MetadataClient(new CallEngine(settings, session), call, true);
  }
}
