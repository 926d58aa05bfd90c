package io.cadastre.cli.base;

import io.cadastre.core.user.IdCommand;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * The groups that a command sends for its user. A command runs without them if the lookup fails.
 */
record SystemGroups(IdCommand id, Output output) {
  static SystemGroups ofThisSystem(Output output) {
    return new SystemGroups(IdCommand.OF_HOST, output);
  }

  /** None if the host does not know the user. */
  List<String> of(String user) {
    try {
      return id.groups(user);
    } catch (IOException e) {
      return without("failed to look up", user);
    } catch (TimeoutException e) {
      return without("timed out while looking up", user);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliFailure(ExitCodes.INTERRUPTED, "Interrupted", e);
    }
  }

  private List<String> without(String failure, String user) {
    output.warn("`id` " + failure + " the groups of " + user + "; continuing without them");
    return List.of();
  }
}
