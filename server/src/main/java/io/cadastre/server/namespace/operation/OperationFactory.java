package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.PathResolver;

/** From a request to its operation; checks what can be told from the request alone. Thread-safe. */
public final class OperationFactory {
  private final PathResolver resolver;
  private final StoreAccess stores;
  private final MountedFileSystems mounted;

  public OperationFactory(PathResolver resolver, StoreAccess stores, MountedFileSystems mounted) {
    this.resolver = resolver;
    this.stores = stores;
    this.mounted = mounted;
  }

  /**
   * The operation of a mutation.
   *
   * @throws MetadataException INVALID_ARGUMENT, INVALID_PATH, TOO_LARGE or UNSUPPORTED
   */
  public Operation of(CallRequest request) {
    return switch (request.getOpCase()) {
      case CREATE_DIRECTORY ->
          new CreateDirectoryOperation(request.getCreateDirectory(), resolver, stores);
      case CREATE_FILE -> new CreateFileOperation(request.getCreateFile(), resolver, stores);
      case COMPLETE_FILE ->
          request.getCompleteFile().getOverwrite()
              ? new CommitObjectOperation(request.getCompleteFile(), resolver, stores)
              : new CompleteFileOperation(request.getCompleteFile(), stores);
      case DELETE -> new DeleteOperation(request.getDelete(), stores);
      case RENAME -> new RenameOperation(request.getRename(), stores);
      case SET_ATTRIBUTES -> new SetAttributesOperation(request.getSetAttributes(), stores);
      case MOUNT -> new MountOperation(request.getMount(), mounted);
      case UPDATE_MOUNT -> new UpdateMountOperation(request.getUpdateMount(), mounted);
      case UNMOUNT -> new UnmountOperation(request.getUnmount());
      case SET_POLICY -> new SetPolicyOperation(request.getSetPolicy());
      case UNSET_POLICY -> new UnsetPolicyOperation(request.getUnsetPolicy());
      case START_LOAD -> new StartLoadOperation(request.getStartLoad());
      case CHANGE_TREE -> new ChangeTreeOperation(request.getChangeTree());
      case START_RESTORE -> new StartRestoreOperation(request.getStartRestore());
      case RESTORE_ENTRIES -> new RestoreEntriesOperation(request.getRestoreEntries(), mounted);
      case CANCEL_TASK ->
          request.getCancelTask().getPath().isEmpty()
              ? new CancelTaskOperation(request.getCancelTask())
              : new CancelChangeOperation(request.getCancelTask());
      case CREATE_TOKEN -> new CreateTokenOperation(request.getCreateToken());
      case REVOKE_TOKEN -> new RevokeTokenOperation(request.getRevokeToken());
      case SET_READ_ONLY -> new SetReadOnlyOperation(request.getSetReadOnly());
      default ->
          throw new MetadataException(
              ErrorCode.UNSUPPORTED,
              "This release does not support the operation " + request.getOpCase());
    };
  }
}
