package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.CallSpec.Trait.ADMINISTRATIVE;
import static io.cadastre.server.namespace.CallSpec.Trait.LOOKUP;
import static io.cadastre.server.namespace.CallSpec.Trait.STEPPED;
import static io.cadastre.server.namespace.CallSpec.mutation;
import static io.cadastre.server.namespace.CallSpec.read;
import static io.cadastre.server.namespace.CallSpec.stateRead;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallRequest.OpCase;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.api.proto.KeyMount;
import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.server.namespace.operation.AbortUploadOperation;
import io.cadastre.server.namespace.operation.BeginUploadsOperation;
import io.cadastre.server.namespace.operation.CancelChangeOperation;
import io.cadastre.server.namespace.operation.CancelTaskOperation;
import io.cadastre.server.namespace.operation.ChangeTreeOperation;
import io.cadastre.server.namespace.operation.CommitObjectOperation;
import io.cadastre.server.namespace.operation.CompleteFileOperation;
import io.cadastre.server.namespace.operation.CreateDirectoryOperation;
import io.cadastre.server.namespace.operation.CreateFeedOperation;
import io.cadastre.server.namespace.operation.CreateFileOperation;
import io.cadastre.server.namespace.operation.CreateTokenOperation;
import io.cadastre.server.namespace.operation.DeleteFilesOperation;
import io.cadastre.server.namespace.operation.DeleteOperation;
import io.cadastre.server.namespace.operation.InvalidateOperation;
import io.cadastre.server.namespace.operation.KeyWrites;
import io.cadastre.server.namespace.operation.MountOperation;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.namespace.operation.RemoveFeedOperation;
import io.cadastre.server.namespace.operation.RenameOperation;
import io.cadastre.server.namespace.operation.RestoreEntriesOperation;
import io.cadastre.server.namespace.operation.RevokeTokenOperation;
import io.cadastre.server.namespace.operation.SetAttributesOperation;
import io.cadastre.server.namespace.operation.SetPolicyOperation;
import io.cadastre.server.namespace.operation.SetReadOnlyOperation;
import io.cadastre.server.namespace.operation.StartLoadOperation;
import io.cadastre.server.namespace.operation.StartRestoreOperation;
import io.cadastre.server.namespace.operation.UnmountOperation;
import io.cadastre.server.namespace.operation.UnsetPolicyOperation;
import io.cadastre.server.namespace.operation.UpdateMountOperation;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Declares every operation of {@link CallRequest}. Dispatch, admission, the audit log and the
 * metrics all read these declarations. A master does not start if one is missing.
 *
 * <p>To add an operation, add its request to {@code CallRequest.op} in metadata_service.proto, and
 * a read's result to {@code CallResponse.result}. Declare it here as a {@code mutation} with a new
 * class in {@code operation}, as a {@code stateRead} of one view, or as a {@code read} with a
 * method of {@code NamespaceReads} or {@code LeaderReads}. It needs the trait ADMINISTRATIVE if
 * operators need it during an overload.
 *
 * <p>Then add methods to the client's {@code Operation} and {@code MetadataClient}, and for files,
 * mounts, policies or tasks to {@code AsyncMetadata}. Add a route, or exempt the operation in
 * {@code RequestParityTest}, and list a command in its group's {@code Subcommands}. A change of a
 * writable mount also needs its store change in {@code through}, and its settlement in {@code
 * IntentResolver}. If its duration grows with a subtree, it must run in steps, with the trait
 * STEPPED.
 */
public final class CallSpecs {
  private static final Function<CallRequest, String> NO_SUBJECT = request -> "";

  private static final Map<OpCase, CallSpec> BY_OP = index(all());

  private CallSpecs() {}

  public static CallSpec of(CallRequest request) {
    return of(request.getOpCase());
  }

  public static CallSpec of(OpCase op) {
    return BY_OP.get(op);
  }

  static List<CallSpec> all() {
    return Stream.of(
            fileReads(),
            fileChanges(),
            batches(),
            keys(),
            feeds(),
            reportedChanges(),
            mountsAndPolicies(),
            tasks(),
            security(),
            readOnlySwitch(),
            List.of(unknown()))
        .flatMap(List::stream)
        .toList();
  }

  private static List<CallSpec> fileReads() {
    return List.of(
        read(
                OpCase.GET_STATUS,
                request -> request.getGetStatus().getPath(),
                (services, call) -> services.reads().status(call))
            .with(LOOKUP),
        read(
                OpCase.EXISTS,
                request -> request.getExists().getPath(),
                (services, call) -> services.reads().exists(call))
            .with(LOOKUP),
        read(
                OpCase.LIST,
                request -> request.getList().getPath(),
                (services, call) -> services.reads().shortList(call))
            .with(LOOKUP),
        read(
            OpCase.COUNT,
            request -> request.getCount().getPath(),
            (services, call) -> services.reads().count(call)));
  }

  private static List<CallSpec> fileChanges() {
    return List.of(
        mutation(
            OpCase.CREATE_DIRECTORY,
            request -> request.getCreateDirectory().getPath(),
            (request, parts) ->
                new CreateDirectoryOperation(
                    request.getCreateDirectory(), parts.resolver(), parts.stores())),
        mutation(
            OpCase.CREATE_FILE,
            request -> request.getCreateFile().getPath(),
            (request, parts) ->
                new CreateFileOperation(request.getCreateFile(), parts.resolver(), parts.stores())),
        mutation(
            OpCase.COMPLETE_FILE,
            request -> request.getCompleteFile().getPath(),
            (request, parts) ->
                request.getCompleteFile().getOverwrite()
                    ? new CommitObjectOperation(
                        request.getCompleteFile(), parts.resolver(), parts.stores())
                    : new CompleteFileOperation(request.getCompleteFile(), parts.stores())),
        mutation(
            OpCase.ABORT_UPLOAD,
            request -> request.getAbortUpload().getPath(),
            (request, parts) -> new AbortUploadOperation(request.getAbortUpload())),
        mutation(
                OpCase.DELETE,
                request -> request.getDelete().getPath(),
                (request, parts) -> new DeleteOperation(request.getDelete(), parts.stores()))
            .with(STEPPED),
        mutation(
                OpCase.RENAME,
                request -> request.getRename().getSource(),
                (request, parts) -> new RenameOperation(request.getRename(), parts.stores()))
            .withDestination(request -> request.getRename().getDestination())
            .with(STEPPED),
        mutation(
            OpCase.SET_ATTRIBUTES,
            request -> request.getSetAttributes().getPath(),
            (request, parts) ->
                new SetAttributesOperation(request.getSetAttributes(), parts.stores())));
  }

  private static List<CallSpec> batches() {
    return List.of(
        batch(
            OpCase.BEGIN_UPLOADS,
            CallRequest::getBeginUploads,
            (request, parts) ->
                new BeginUploadsOperation(
                    request.getBeginUploads(), parts.resolver(), parts.stores())),
        batch(
            OpCase.COMMIT_UPLOADS,
            CallRequest::getCommitUploads,
            (request, parts) ->
                new CommitObjectOperation(
                    request.getCommitUploads(), parts.resolver(), parts.stores())),
        read(
            OpCase.OPEN_FILES,
            request -> request.getOpenFiles().getPathsList().stream().findFirst().orElse(""),
            (services, call) -> services.openFiles().find(call)),
        batch(
            OpCase.DELETE_FILES,
            CallRequest::getDeleteFiles,
            (request, parts) ->
                new DeleteFilesOperation(request.getDeleteFiles(), parts.stores())));
  }

  private static CallSpec batch(
      OpCase op, Function<CallRequest, FilePaths> files, OperationFactory factory) {
    return mutation(
            op,
            request -> files.apply(request).getPathsList().stream().findFirst().orElse(""),
            factory)
        .withPaths(request -> files.apply(request).getPathsList());
  }

  private static List<CallSpec> keys() {
    return List.of(
        read(
                OpCase.LIST_KEYS,
                request ->
                    keyPath(request.getListKeys().getMount(), request.getListKeys().getPrefix()),
                (services, call) -> services.reads().keys().list(call))
            .with(LOOKUP),
        read(
                OpCase.CHECK_KEY,
                request ->
                    keyPath(request.getCheckKey().getMount(), request.getCheckKey().getKey()),
                (services, call) -> services.reads().keys().check(call))
            .with(LOOKUP),
        mutation(
            OpCase.WRITE_KEYS,
            request -> firstKeyPath(request.getWriteKeys()),
            (request, parts) ->
                KeyWrites.operation(request.getWriteKeys(), parts.resolver(), parts.stores())));
  }

  private static String firstKeyPath(WriteKeys write) {
    return keyPath(write.getMount(), write.getKeysCount() == 0 ? "" : write.getKeys(0));
  }

  private static String keyPath(KeyMount mount, String key) {
    return mount.getPath() + "/" + key;
  }

  private static List<CallSpec> feeds() {
    return List.of(
        mutation(
                OpCase.CREATE_FEED,
                request -> request.getCreateFeed().getPath(),
                (request, parts) ->
                    new CreateFeedOperation(request.getCreateFeed(), parts.syncSources()))
            .with(ADMINISTRATIVE),
        mutation(
                OpCase.REMOVE_FEED,
                request -> request.getRemoveFeed().getPath(),
                (request, parts) -> new RemoveFeedOperation(request.getRemoveFeed()))
            .with(ADMINISTRATIVE),
        read(OpCase.LIST_FEEDS, NO_SUBJECT, (services, call) -> services.feeds().list(call))
            .with(ADMINISTRATIVE),
        read(
            OpCase.READ_FEED,
            request -> request.getReadFeed().getPath(),
            (services, call) -> services.feeds().read(call)));
  }

  private static List<CallSpec> reportedChanges() {
    return List.of(
        read(
            OpCase.PUSH_EVENTS,
            request -> request.getPushEvents().getPath(),
            (services, call) -> services.leader().pushEvents(call)),
        mutation(
            OpCase.INVALIDATE,
            request -> request.getInvalidate().getPathsList().stream().findFirst().orElse(""),
            (request, parts) -> new InvalidateOperation(request.getInvalidate())));
  }

  private static List<CallSpec> mountsAndPolicies() {
    return List.of(
        mutation(
                OpCase.MOUNT,
                request -> request.getMount().getPath(),
                (request, parts) -> new MountOperation(request.getMount(), parts.mounted()))
            .with(ADMINISTRATIVE),
        mutation(
                OpCase.UPDATE_MOUNT,
                request -> request.getUpdateMount().getPath(),
                (request, parts) ->
                    new UpdateMountOperation(request.getUpdateMount(), parts.mounted()))
            .with(ADMINISTRATIVE),
        mutation(
                OpCase.UNMOUNT,
                request -> request.getUnmount().getPath(),
                (request, parts) -> new UnmountOperation(request.getUnmount()))
            .with(ADMINISTRATIVE),
        read(
                OpCase.CHECK_MOUNT,
                request -> MountChecks.subject(request.getCheckMount()),
                (services, call) -> services.checks().check(call))
            .with(ADMINISTRATIVE),
        read(OpCase.LIST_MOUNTS, NO_SUBJECT, (services, call) -> services.mounts().list(call))
            .with(ADMINISTRATIVE),
        mutation(
                OpCase.SET_POLICY,
                request -> request.getSetPolicy().getPath(),
                (request, parts) ->
                    new SetPolicyOperation(request.getSetPolicy(), parts.freshness()))
            .with(ADMINISTRATIVE),
        mutation(
                OpCase.UNSET_POLICY,
                request -> request.getUnsetPolicy().getPath(),
                (request, parts) ->
                    new UnsetPolicyOperation(request.getUnsetPolicy(), parts.freshness()))
            .with(ADMINISTRATIVE),
        read(
                OpCase.LIST_POLICIES,
                request -> request.getListPolicies().getPath(),
                (services, call) -> services.reads().policies(call))
            .with(ADMINISTRATIVE),
        read(
            OpCase.EFFECTIVE_POLICY,
            request -> request.getEffectivePolicy().getPath(),
            (services, call) -> services.reads().effectivePolicy(call)));
  }

  private static List<CallSpec> tasks() {
    return List.of(
        mutation(
            OpCase.START_LOAD,
            request -> request.getStartLoad().getPath(),
            (request, parts) -> new StartLoadOperation(request.getStartLoad())),
        mutation(
            OpCase.CHANGE_TREE,
            request -> request.getChangeTree().getPath(),
            (request, parts) -> new ChangeTreeOperation(request.getChangeTree(), parts.stores())),
        mutation(
            OpCase.START_RESTORE,
            request -> request.getStartRestore().getPath(),
            (request, parts) -> new StartRestoreOperation(request.getStartRestore())),
        mutation(
            OpCase.RESTORE_ENTRIES,
            request -> request.getRestoreEntries().getPath(),
            (request, parts) ->
                new RestoreEntriesOperation(request.getRestoreEntries(), parts.mounted())),
        mutation(
                OpCase.CANCEL_TASK,
                request ->
                    request.getCancelTask().getPath().isEmpty()
                        ? "task=" + request.getCancelTask().getTaskId()
                        : request.getCancelTask().getPath(),
                (request, parts) ->
                    request.getCancelTask().getPath().isEmpty()
                        ? new CancelTaskOperation(request.getCancelTask())
                        : new CancelChangeOperation(request.getCancelTask()))
            .with(ADMINISTRATIVE),
        read(OpCase.LIST_TASKS, NO_SUBJECT, (services, call) -> services.leader().tasks(call))
            .with(ADMINISTRATIVE));
  }

  private static List<CallSpec> security() {
    return List.of(
        stateRead(
            OpCase.WHO_AM_I,
            NO_SUBJECT,
            (view, call) -> CallResponse.newBuilder().setIdentity(call.caller().identity())),
        mutation(
                OpCase.CREATE_TOKEN,
                request ->
                    "token="
                        + request.getCreateToken().getId()
                        + ",user="
                        + request.getCreateToken().getUser(),
                (request, parts) -> new CreateTokenOperation(request.getCreateToken()))
            .with(ADMINISTRATIVE),
        mutation(
                OpCase.REVOKE_TOKEN,
                request -> "token=" + request.getRevokeToken().getId(),
                (request, parts) -> new RevokeTokenOperation(request.getRevokeToken()))
            .with(ADMINISTRATIVE),
        stateRead(
                OpCase.LIST_TOKENS,
                NO_SUBJECT,
                (view, call) ->
                    CallResponse.newBuilder()
                        .setTokens(TokenReader.list(view.image(TokenRows.TABLE), call.caller())))
            .with(ADMINISTRATIVE));
  }

  private static List<CallSpec> readOnlySwitch() {
    return List.of(
        mutation(
                OpCase.SET_READ_ONLY,
                request -> request.getSetReadOnly().getOn() ? "read-only=on" : "read-only=off",
                (request, parts) -> new SetReadOnlyOperation(request.getSetReadOnly()))
            .with(ADMINISTRATIVE),
        read(OpCase.GET_READ_ONLY, NO_SUBJECT, (services, call) -> services.leader().readOnly(call))
            .with(ADMINISTRATIVE));
  }

  /** Protobuf parses an operation of a later release as no operation. */
  private static CallSpec unknown() {
    return read(
        OpCase.OP_NOT_SET,
        NO_SUBJECT,
        (services, call) -> {
          throw new MetadataException(
              ErrorCode.UNSUPPORTED,
              "The request has no operation, or one that this release does not support");
        });
  }

  /**
   * Maps each operation to its declaration.
   *
   * @throws IllegalStateException unless each operation is declared exactly once
   */
  static Map<OpCase, CallSpec> index(List<CallSpec> specs) {
    Map<OpCase, CallSpec> byOp = new EnumMap<>(OpCase.class);
    for (CallSpec spec : specs) {
      if (byOp.put(spec.op(), spec) != null) {
        throw new IllegalStateException(spec.op() + " is declared twice in CallSpecs");
      }
    }
    for (OpCase op : OpCase.values()) {
      if (!byOp.containsKey(op)) {
        throw new IllegalStateException(op + " needs a declaration in CallSpecs");
      }
    }
    return byOp;
  }
}
