package io.cadastre.client;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.AbortUpload;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CancelTask;
import io.cadastre.core.api.proto.CheckKey;
import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.Count;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.CreateFeed;
import io.cadastre.core.api.proto.CreateFile;
import io.cadastre.core.api.proto.CreateToken;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.EffectivePolicy;
import io.cadastre.core.api.proto.EffectiveProperties;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.FeedList;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.GetReadOnly;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.Identity;
import io.cadastre.core.api.proto.Invalidate;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.KeyStatus;
import io.cadastre.core.api.proto.ListFeeds;
import io.cadastre.core.api.proto.ListKeys;
import io.cadastre.core.api.proto.ListMounts;
import io.cadastre.core.api.proto.ListPolicies;
import io.cadastre.core.api.proto.ListTasks;
import io.cadastre.core.api.proto.ListTokens;
import io.cadastre.core.api.proto.Mount;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.api.proto.Policies;
import io.cadastre.core.api.proto.Property;
import io.cadastre.core.api.proto.ReadFeed;
import io.cadastre.core.api.proto.ReadOnlyStatus;
import io.cadastre.core.api.proto.RemoveFeed;
import io.cadastre.core.api.proto.Rename;
import io.cadastre.core.api.proto.RestoreEntries;
import io.cadastre.core.api.proto.RevokeToken;
import io.cadastre.core.api.proto.SetPolicy;
import io.cadastre.core.api.proto.SetReadOnly;
import io.cadastre.core.api.proto.ShortList;
import io.cadastre.core.api.proto.StartLoad;
import io.cadastre.core.api.proto.StartRestore;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.api.proto.TokenList;
import io.cadastre.core.api.proto.Unmount;
import io.cadastre.core.api.proto.UnsetPolicy;
import io.cadastre.core.api.proto.UpdateMount;
import io.cadastre.core.api.proto.WhoAmI;
import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.block.Frames;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.token.AccessToken;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An unsent operation on the namespace, for {@link MetadataClient#submit} and {@link
 * MetadataClient#batch}. It is immutable, and each submission is a new logical call. The master
 * validates the paths.
 *
 * @param <T> the type of the result
 */
public final class Operation<T> {
  /** Which masters can serve an operation. */
  enum Answerer {
    /** Only the leader. */
    LEADER,
    /** Any master. The leader has the lowest latency, because it contacts no other master. */
    ANY_LEADER_SOONEST,
    /** Any master, with the same latency. */
    ANY
  }

  private final CallRequest request;
  private final boolean mutation;
  private final Answerer answerer;
  private final CallResponse.ResultCase expected;
  private final Function<CallResponse, T> reader;

  private Operation(
      CallRequest.Builder request,
      boolean mutation,
      Answerer answerer,
      CallResponse.ResultCase expected,
      Function<CallResponse, T> reader) {
    this.request = request.build();
    this.mutation = mutation;
    this.answerer = answerer;
    this.expected = expected;
    this.reader = reader;
  }

  public static Operation<FileStatus> getStatus(String path, ReadOptions options) {
    GetStatus get = GetStatus.newBuilder().setPath(path).setSync(options.toProto()).build();
    return read(
        Answerer.ANY_LEADER_SOONEST,
        reading(options).setGetStatus(get),
        CallResponse.ResultCase.STATUS,
        CallResponse::getStatus);
  }

  public static Operation<Boolean> exists(String path, ReadOptions options) {
    Exists exists = Exists.newBuilder().setPath(path).setSync(options.toProto()).build();
    return read(
        Answerer.ANY_LEADER_SOONEST,
        reading(options).setExists(exists),
        CallResponse.ResultCase.EXISTS,
        CallResponse::getExists);
  }

  /** The result is a serialized page with the whole listing, or empty if a stream is needed. */
  static Operation<ByteString> shortList(String path, ReadOptions options) {
    ShortList list =
        ShortList.newBuilder()
            .setPath(path)
            .setSync(options.toProto())
            .setBlockVersion(Frames.VERSION)
            .build();
    return read(
        Answerer.ANY,
        reading(options).setList(list),
        CallResponse.ResultCase.PAGE,
        CallResponse::getPage);
  }

  static Operation<KeyPage> listKeys(ListKeys.Builder list, ReadOptions options) {
    return read(
        Answerer.LEADER,
        reading(options).setListKeys(list.setSync(options.toProto())),
        CallResponse.ResultCase.KEYS,
        CallResponse::getKeys);
  }

  static Operation<KeyStatus> checkKey(CheckKey check, ReadOptions options) {
    return read(
        Answerer.LEADER,
        reading(options).setCheckKey(check.toBuilder().setSync(options.toProto())),
        CallResponse.ResultCase.KEY,
        CallResponse::getKey);
  }

  static Operation<Done> writeKeys(WriteKeys write) {
    return mutation(CallRequest.newBuilder().setWriteKeys(write));
  }

  static Operation<Done> createFeed(CreateFeed create) {
    return mutation(CallRequest.newBuilder().setCreateFeed(create));
  }

  static Operation<Done> removeFeed(String path) {
    return mutation(CallRequest.newBuilder().setRemoveFeed(RemoveFeed.newBuilder().setPath(path)));
  }

  static Operation<FeedList> listFeeds(ReadOptions options) {
    return read(
        Answerer.ANY_LEADER_SOONEST,
        reading(options).setListFeeds(ListFeeds.getDefaultInstance()),
        CallResponse.ResultCase.FEEDS,
        CallResponse::getFeeds);
  }

  static Operation<FeedPage> readFeed(ReadFeed.Builder feed, ReadOptions options) {
    return read(
        Answerer.ANY,
        CallRequest.newBuilder().setReadFeed(feed.setSync(options.toProto())),
        CallResponse.ResultCase.FEED_PAGE,
        CallResponse::getFeedPage);
  }

  public static Operation<CountResult> count(String path, ReadOptions options) {
    return count(path, CountOptions.DEFAULT.withRead(options));
  }

  /** See {@link MetadataClient#count(String, CountOptions)}. */
  public static Operation<CountResult> count(String path, CountOptions options) {
    Count count =
        Count.newBuilder()
            .setPath(path)
            .setSync(options.read().toProto())
            .setLargest(options.largest())
            .setSkipUnreadable(options.skipUnreadable())
            .setSkipSync(options.skipSync())
            .build();
    return read(
        Answerer.ANY,
        reading(options.read()).setCount(count),
        CallResponse.ResultCase.COUNT,
        CallResponse::getCount);
  }

  public static Operation<Done> createDirectory(String path, DirectoryOptions options) {
    CreateDirectory.Builder create =
        CreateDirectory.newBuilder()
            .setPath(path)
            .setParents(options.parents())
            .addAllXattrs(toProto(options.xattrs()));
    options.mode().ifPresent(create::setMode);
    return mutation(CallRequest.newBuilder().setCreateDirectory(create));
  }

  public static Operation<Done> createFile(String path, FileOptions options) {
    CreateFile.Builder create =
        CreateFile.newBuilder()
            .setPath(path)
            .setParents(options.parents())
            .setComplete(options.complete())
            .setOverwrite(options.overwrite())
            .addAllXattrs(toProto(options.xattrs()));
    options.mode().ifPresent(create::setMode);
    return mutation(CallRequest.newBuilder().setCreateFile(create));
  }

  /** See {@link MetadataClient#noteOpened}. */
  public static Operation<Done> noteOpened(String path, long inodeId) {
    return mutation(
        CallRequest.newBuilder()
            .setCompleteFile(
                CompleteFile.newBuilder().setPath(path).setInodeId(inodeId).setOpened(true)));
  }

  public static Operation<Done> completeFile(String path, CompleteOptions options) {
    CompleteFile.Builder complete =
        CompleteFile.newBuilder()
            .setPath(path)
            .setInodeId(options.inodeId())
            .setOverwrite(options.overwrite());
    options.mode().ifPresent(complete::setMode);
    options.size().ifPresent(complete::setSize);
    return mutation(CallRequest.newBuilder().setCompleteFile(complete));
  }

  /** See {@link MetadataClient#abortUpload}. */
  public static Operation<Done> abortUpload(String path) {
    return mutation(
        CallRequest.newBuilder().setAbortUpload(AbortUpload.newBuilder().setPath(path)));
  }

  /** See {@link MetadataClient#beginUploads}. */
  public static Operation<Done> beginUploads(List<String> paths) {
    return mutation(
        CallRequest.newBuilder().setBeginUploads(FilePaths.newBuilder().addAllPaths(paths)));
  }

  /** See {@link MetadataClient#commitUploads}. */
  public static Operation<Done> commitUploads(List<String> paths) {
    return mutation(
        CallRequest.newBuilder().setCommitUploads(FilePaths.newBuilder().addAllPaths(paths)));
  }

  /** See {@link MetadataClient#deleteFiles}. */
  public static Operation<Done> deleteFiles(List<String> paths) {
    return mutation(
        CallRequest.newBuilder().setDeleteFiles(FilePaths.newBuilder().addAllPaths(paths)));
  }

  /** See {@link MetadataClient#invalidate}. */
  public static Operation<Done> invalidate(List<String> paths, boolean recursive) {
    return mutation(
        CallRequest.newBuilder()
            .setInvalidate(Invalidate.newBuilder().addAllPaths(paths).setRecursive(recursive)));
  }

  public static Operation<Done> delete(String path, DeleteOptions options) {
    return mutation(
        CallRequest.newBuilder()
            .setDelete(
                Delete.newBuilder()
                    .setPath(path)
                    .setRecursive(options.recursive())
                    .setCadastreOnly(options.cadastreOnly())
                    .setUnchecked(options.unchecked())
                    .setFingerprint(options.fingerprint())
                    .setInodeId(options.inodeId())));
  }

  /**
   * Renames a file or directory.
   *
   * @param overwrite replace an existing file, or replace an empty directory with a directory
   */
  public static Operation<Done> rename(String source, String destination, boolean overwrite) {
    return mutation(
        CallRequest.newBuilder()
            .setRename(
                Rename.newBuilder()
                    .setSource(source)
                    .setDestination(destination)
                    .setOverwrite(overwrite)));
  }

  public static Operation<Done> setAttributes(String path, AttributeChanges changes) {
    return mutation(CallRequest.newBuilder().setSetAttributes(changes.toProto(path)));
  }

  public static Operation<Done> mount(String path, String storeUri, MountOptions options) {
    Mount.Builder mount =
        Mount.newBuilder()
            .setPath(path)
            .setStoreUri(storeUri)
            .setWritable(options.writable())
            .setShared(options.shared())
            .addAllOptions(mountOptions(options.properties()));
    options.owner().ifPresent(mount::setOwner);
    options.group().ifPresent(mount::setGroup);
    options.mode().ifPresent(mount::setMode);
    return mutation(CallRequest.newBuilder().setMount(mount));
  }

  public static Operation<Done> updateMount(String path, MountChanges changes) {
    UpdateMount.Builder update =
        UpdateMount.newBuilder()
            .setPath(path)
            .addAllSetOptions(mountOptions(changes.set()))
            .addAllRemoveOptions(changes.remove())
            .setAcceptRoot(changes.acceptRoot())
            .setActivate(changes.activate());
    changes.writable().ifPresent(update::setWritable);
    return mutation(CallRequest.newBuilder().setUpdateMount(update));
  }

  public static Operation<Done> unmount(String path) {
    return mutation(CallRequest.newBuilder().setUnmount(Unmount.newBuilder().setPath(path)));
  }

  /** See {@link MetadataClient#checkMount}. */
  static Operation<MountCheckReport> checkMount(MountCheckRequest request) {
    return read(
        Answerer.LEADER,
        CallRequest.newBuilder().setCheckMount(request.toProto()),
        CallResponse.ResultCase.MOUNT_CHECK,
        CallResponse::getMountCheck);
  }

  public static Operation<MountTable> listMounts() {
    return listMounts(ReadOptions.DEFAULT);
  }

  /** Returns the mount table. Only the read level of the options is used. */
  public static Operation<MountTable> listMounts(ReadOptions options) {
    return listMounts(options, ListMounts.newBuilder());
  }

  /** Returns the mount table with each mount's state and balance, and with the gateways. */
  public static Operation<MountTable> listMountStates(ReadOptions options) {
    return listMounts(options, ListMounts.newBuilder().setState(true));
  }

  /** Returns the mount table to an S3 gateway, which the cluster then reports as running. */
  public static Operation<MountTable> announceGateway(GatewayInfo gateway) {
    return listMounts(ReadOptions.DEFAULT, ListMounts.newBuilder().setGateway(gateway));
  }

  private static Operation<MountTable> listMounts(ReadOptions options, ListMounts.Builder request) {
    return read(
        Answerer.ANY_LEADER_SOONEST,
        reading(options).setListMounts(request),
        CallResponse.ResultCase.MOUNTS,
        CallResponse::getMounts);
  }

  /** Sets these keys of the path's policy. Other keys stay unchanged. */
  public static Operation<Done> setPolicy(String path, Map<String, String> properties) {
    SetPolicy.Builder set = SetPolicy.newBuilder().setPath(path);
    properties.forEach(
        (key, value) -> set.addProperties(Property.newBuilder().setKey(key).setValue(value)));
    return mutation(CallRequest.newBuilder().setSetPolicy(set));
  }

  /** Removes these keys from the path's policy, or all of its keys if none are given. */
  public static Operation<Done> unsetPolicy(String path, Collection<String> keys) {
    return mutation(
        CallRequest.newBuilder()
            .setUnsetPolicy(UnsetPolicy.newBuilder().setPath(path).addAllKeys(keys)));
  }

  /**
   * Registers an access token for the user. Only the token's digest is sent.
   *
   * @param life how long the token is valid; zero means 90 days
   */
  public static Operation<Done> createToken(
      AccessToken token, String user, Collection<String> groups, Duration life) {
    return mutation(
        CallRequest.newBuilder()
            .setCreateToken(
                CreateToken.newBuilder()
                    .setId(token.id())
                    .setDigest(token.digest())
                    .setUser(user)
                    .addAllGroups(groups)
                    .setLifeMillis(life.toMillis())));
  }

  /** Revokes the token with this id. */
  public static Operation<Done> revokeToken(String id) {
    return mutation(CallRequest.newBuilder().setRevokeToken(RevokeToken.newBuilder().setId(id)));
  }

  /** Lists the cluster's tokens, without their secrets. */
  public static Operation<TokenList> listTokens() {
    return read(
        Answerer.LEADER,
        CallRequest.newBuilder().setListTokens(ListTokens.getDefaultInstance()),
        CallResponse.ResultCase.TOKENS,
        CallResponse::getTokens);
  }

  /** Returns the user and the groups with which the cluster runs this client's calls. */
  public static Operation<Identity> whoAmI() {
    return read(
        Answerer.ANY_LEADER_SOONEST,
        CallRequest.newBuilder().setWhoAmI(WhoAmI.getDefaultInstance()),
        CallResponse.ResultCase.IDENTITY,
        CallResponse::getIdentity);
  }

  /** Responds before earlier changes have finished; see {@link ReadOnlyControl#turnOn}. */
  static Operation<Done> setReadOnly(boolean on, String reason) {
    return mutation(
        CallRequest.newBuilder()
            .setSetReadOnly(SetReadOnly.newBuilder().setOn(on).setReason(reason)));
  }

  static Operation<ReadOnlyStatus> getReadOnly() {
    return read(
        Answerer.LEADER,
        CallRequest.newBuilder().setGetReadOnly(GetReadOnly.getDefaultInstance()),
        CallResponse.ResultCase.READ_ONLY,
        CallResponse::getReadOnly);
  }

  /** Lists the policies at or below the path, or all policies if the path is empty. */
  public static Operation<Policies> listPolicies(String path) {
    return listPolicies(path, ReadOptions.DEFAULT);
  }

  /** Like {@link #listPolicies(String)}. Only the read level of the options is used. */
  public static Operation<Policies> listPolicies(String path, ReadOptions options) {
    return read(
        Answerer.ANY_LEADER_SOONEST,
        reading(options).setListPolicies(ListPolicies.newBuilder().setPath(path)),
        CallResponse.ResultCase.POLICIES,
        CallResponse::getPolicies);
  }

  /** Returns the policy values that apply to a path, and the origin of each. */
  public static Operation<EffectiveProperties> effectivePolicy(String path) {
    return read(
        Answerer.LEADER,
        CallRequest.newBuilder().setEffectivePolicy(EffectivePolicy.newBuilder().setPath(path)),
        CallResponse.ResultCase.EFFECTIVE,
        CallResponse::getEffective);
  }

  /** Starts a background load, which cannot be a dry run. The response has its task id. */
  public static Operation<Done> startLoad(String path, LoadOptions options) {
    Checks.require(!options.dryRun(), "dryRun", "a background load cannot be a dry run");
    return mutation(
        CallRequest.newBuilder()
            .setStartLoad(
                StartLoad.newBuilder()
                    .setPath(path)
                    .setRecursive(options.recursive())
                    .setForce(options.force())));
  }

  /**
   * Starts a recursive change of owner, group and mode in the background. The response has its task
   * id.
   */
  public static Operation<Done> startChange(String path, TreeChanges changes) {
    return mutation(CallRequest.newBuilder().setChangeTree(changes.toProto(path)));
  }

  /** Starts or finds the task of a subtree restore, as {@code cadastre journal restore} does. */
  public static Operation<Done> startRestore(StartRestore request) {
    return mutation(CallRequest.newBuilder().setStartRestore(request));
  }

  /** Sends the next entries of a subtree restore; the response has their outcomes. */
  public static Operation<Done> restoreEntries(RestoreEntries request) {
    return mutation(CallRequest.newBuilder().setRestoreEntries(request));
  }

  /**
   * Cancels a background load or recursive change. In the response, {@code changed} is false if the
   * task had already ended.
   */
  public static Operation<Done> cancelTask(long taskId) {
    return mutation(
        CallRequest.newBuilder().setCancelTask(CancelTask.newBuilder().setTaskId(taskId)));
  }

  /** See {@link MetadataClient#cancelChange}. */
  public static Operation<Done> cancelChange(String path) {
    Checks.require(!path.isEmpty(), "path", "a path expected");
    return mutation(CallRequest.newBuilder().setCancelTask(CancelTask.newBuilder().setPath(path)));
  }

  /**
   * See {@link MetadataClient#listTasks}.
   *
   * @param taskId return only this background load, with its failures; 0 returns all
   * @param endedMax the maximum number of finished loads, of which the newest are returned; 0
   *     returns all that are retained
   */
  public static Operation<TaskList> listTasks(long taskId, int endedMax) {
    return read(
        Answerer.LEADER,
        CallRequest.newBuilder()
            .setListTasks(ListTasks.newBuilder().setTaskId(taskId).setEndedMax(endedMax)),
        CallResponse.ResultCase.TASKS,
        CallResponse::getTasks);
  }

  /** The request with its `op` and read level. The sender adds the id, the caller and the times. */
  CallRequest request() {
    return request;
  }

  /** Whether this is a change, which needs an operation id and may have an unknown outcome. */
  public boolean mutation() {
    return mutation;
  }

  Answerer answerer() {
    return answerer;
  }

  /** Extracts the result from a response; empty if the response has another type of result. */
  Optional<T> read(CallResponse response) {
    return response.getResultCase() == expected
        ? Optional.of(reader.apply(response))
        : Optional.empty();
  }

  static List<Xattr> toProto(Map<String, ByteString> xattrs) {
    return xattrs.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(x -> Xattr.newBuilder().setName(x.getKey()).setValue(x.getValue()).build())
        .toList();
  }

  @Override
  public String toString() {
    return "Operation[" + request.getOpCase() + "]";
  }

  static List<MountOption> mountOptions(Map<String, String> options) {
    return options.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(o -> MountOption.newBuilder().setName(o.getKey()).setValue(o.getValue()).build())
        .toList();
  }

  private static CallRequest.Builder reading(ReadOptions options) {
    return CallRequest.newBuilder()
        .setReadLevel(options.readLevel())
        .setBoundMillis(options.boundMillis());
  }

  private static <T> Operation<T> read(
      Answerer answerer,
      CallRequest.Builder request,
      CallResponse.ResultCase expected,
      Function<CallResponse, T> reader) {
    return new Operation<>(request, false, answerer, expected, reader);
  }

  private static Operation<Done> mutation(CallRequest.Builder request) {
    return new Operation<>(
        request, true, Answerer.LEADER, CallResponse.ResultCase.DONE, CallResponse::getDone);
  }
}
