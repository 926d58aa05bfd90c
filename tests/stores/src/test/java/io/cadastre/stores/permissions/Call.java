package io.cadastre.stores.permissions;

import java.util.List;
import java.util.OptionalInt;

/**
 * One call of a user.
 *
 * @param argument the destination, owner, group, time or octal mode. A new entry without a mode
 *     gets the default for the umask 022; with a mode, no umask applies
 */
record Call(User user, Operation operation, String path, String argument) {
  OptionalInt mode() {
    return argument.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(argument, 8));
  }

  List<String> paths() {
    return operation == Operation.RENAME || operation == Operation.REPLACE
        ? List.of(path, argument)
        : List.of(path);
  }

  /** Another call of the same user. */
  Call with(Operation otherOperation, String otherPath, String otherArgument) {
    return new Call(user, otherOperation, otherPath, otherArgument);
  }

  @Override
  public String toString() {
    return (user + ": " + operation + " " + path + " " + argument).strip();
  }
}
