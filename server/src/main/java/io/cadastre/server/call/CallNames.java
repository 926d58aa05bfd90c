package io.cadastre.server.call;

import io.cadastre.core.api.proto.CallRequest;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** How calls are named in the audit log and in metrics, and the path they are about. */
final class CallNames {
  private static final Map<CallRequest.OpCase, String> OPERATIONS =
      new EnumMap<>(CallRequest.OpCase.class);

  static {
    for (CallRequest.OpCase op : CallRequest.OpCase.values()) {
      OPERATIONS.put(op, op.name().toLowerCase(Locale.ROOT));
    }
  }

  private CallNames() {}

  static String operation(CallRequest.OpCase op) {
    return OPERATIONS.get(op);
  }

  static String path(CallRequest request) {
    return switch (request.getOpCase()) {
      case GET_STATUS -> request.getGetStatus().getPath();
      case EXISTS -> request.getExists().getPath();
      case COUNT -> request.getCount().getPath();
      case CREATE_DIRECTORY -> request.getCreateDirectory().getPath();
      case CREATE_FILE -> request.getCreateFile().getPath();
      case COMPLETE_FILE -> request.getCompleteFile().getPath();
      case DELETE -> request.getDelete().getPath();
      case RENAME -> request.getRename().getSource();
      case SET_ATTRIBUTES -> request.getSetAttributes().getPath();
      case MOUNT -> request.getMount().getPath();
      case UPDATE_MOUNT -> request.getUpdateMount().getPath();
      case UNMOUNT -> request.getUnmount().getPath();
      case SET_POLICY -> request.getSetPolicy().getPath();
      case UNSET_POLICY -> request.getUnsetPolicy().getPath();
      case LIST_POLICIES -> request.getListPolicies().getPath();
      case EFFECTIVE_POLICY -> request.getEffectivePolicy().getPath();
      case START_LOAD -> request.getStartLoad().getPath();
      case CHANGE_TREE -> request.getChangeTree().getPath();
      case START_RESTORE -> request.getStartRestore().getPath();
      case RESTORE_ENTRIES -> request.getRestoreEntries().getPath();
      case CANCEL_TASK ->
          request.getCancelTask().getPath().isEmpty()
              ? "task=" + request.getCancelTask().getTaskId()
              : request.getCancelTask().getPath();
      case CREATE_TOKEN ->
          "token="
              + request.getCreateToken().getId()
              + ",user="
              + request.getCreateToken().getUser();
      case REVOKE_TOKEN -> "token=" + request.getRevokeToken().getId();
      case SET_READ_ONLY -> request.getSetReadOnly().getOn() ? "read-only=on" : "read-only=off";
      case GET_READ_ONLY -> "";
      case LIST_MOUNTS, LIST_TASKS, LIST_TOKENS, OP_NOT_SET -> "";
    };
  }

  /** Where a rename leads; null of other calls. */
  static String destination(CallRequest request) {
    return request.hasRename() ? request.getRename().getDestination() : null;
  }
}
