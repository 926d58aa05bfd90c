package io.cadastre.server.state.admission;

import java.util.concurrent.Executor;

/**
 * The owner of a share: the user on whose behalf a call runs, whichever connection, protocol or
 * impersonator it came through.
 *
 * @param operator whether the user may also use the operators' reserve
 */
public record User(String name, boolean operator) {
  /**
   * Administrative calls of all operators, and the master's own work. They have their own share, so
   * that a super-user can still unmount a store that the same user's job is waiting for.
   */
  public static final User ADMINISTRATION = new User("", true);

  /** All requests whose identity is invalid or not known yet. */
  public static final User UNIDENTIFIED = new User("", false);

  /** Submits tasks in this user's name. Only a {@link FairExecutor} makes use of the name. */
  public Executor on(Executor pool) {
    return task -> pool.execute(new FairExecutor.UserTask(this, task, false));
  }

  /** Submits the rest of a task that has yielded its thread, ahead of this user's other tasks. */
  public void resume(Executor pool, Runnable rest) {
    pool.execute(new FairExecutor.UserTask(this, rest, true));
  }

  /** The user as a message names it. */
  public String text() {
    if (!name.isEmpty()) {
      return "user '" + name + "'";
    }
    return operator ? "administrative calls" : "unidentified callers";
  }
}
