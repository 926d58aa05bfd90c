package io.cadastre.ufs.spi;

import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * One bounded step of a change that can take longer than any deadline; see {@link
 * UnderFileSystem#step}. The caller repeats an action until it is finished, and passes each step
 * the position that the previous step returned. Another process can resume from a saved position. A
 * copy may continue between steps if its position lets the later steps wait for it; such a step
 * reports no entries and no bytes.
 *
 * <p>A recursive delete is the action {@link Action#DELETE}. A rename by copying is {@link
 * Action#PREPARE}, {@link Action#COPY} and {@link Action#DELETE_ORIGINALS}, in that order. To undo
 * it before its last action, the caller runs {@link Action#DELETE_COPIES}.
 *
 * @param path what to delete, or the source of a rename
 * @param destination of a rename; empty for a delete
 * @param position empty for the first step of a change. Otherwise the position of the previous
 *     step, or of an earlier step of the same action if the later ones were not saved
 * @param repeated whether an earlier step of this change has failed or was interrupted, so that the
 *     store may already have some work from after the position
 * @param proceed the store asks this before each request that changes something, on the calling
 *     thread. If it returns false, the store waits for its requests in flight and returns
 * @param replaced null if the destination of a rename must be free. Otherwise the fingerprint of
 *     the entry that the rename replaces, or empty for any entry; see {@link
 *     UnderFileSystem#replace}
 * @param deletable null for an unchecked delete. Otherwise a store that deletes entry by entry
 *     tests each entry's path and current status first, on the calling thread. If the test fails,
 *     the store keeps the entry and ends the step
 * @param responses those of the previous step, if it has just ended; otherwise {@link
 *     Responses#NONE}
 */
public record UfsStep(
    Action action,
    String path,
    String destination,
    String position,
    boolean repeated,
    BooleanSupplier proceed,
    String replaced,
    BiPredicate<String, UfsStatus> deletable,
    Responses responses) {
  /** A step that does not directly follow another. */
  public UfsStep(
      Action action,
      String path,
      String destination,
      String position,
      boolean repeated,
      BooleanSupplier proceed,
      String replaced,
      BiPredicate<String, UfsStatus> deletable) {
    this(
        action,
        path,
        destination,
        position,
        repeated,
        proceed,
        replaced,
        deletable,
        Responses.NONE);
  }

  /** A step that replaces nothing, and deletes without a check. */
  public UfsStep(
      Action action,
      String path,
      String destination,
      String position,
      boolean repeated,
      BooleanSupplier proceed) {
    this(action, path, destination, position, repeated, proceed, null, null);
  }

  /**
   * A longer position is not saved, so another process resumes from an earlier one. The last
   * position of an action must not be longer.
   */
  public static final int MAX_SAVED_POSITION_CHARS = 96 << 10;

  /** What a step works on. */
  public enum Action {
    /** Deletes as {@link UnderFileSystem#deleteRecursive} does, with the same errors. */
    DELETE,
    /** Checks a rename, with the errors of {@link UnderFileSystem#rename}. Changes no entry. */
    PREPARE,
    /** Copies the source to the destination, and verifies the copies. */
    COPY,
    /** Deletes each entry of the source whose copy is at the destination. */
    DELETE_ORIGINALS,
    /** Deletes each copy that this rename has made, if its original is at the source. */
    DELETE_COPIES
  }

  /**
   * What one step did.
   *
   * @param finished whether the action is complete
   * @param position opaque text for the next step, also if that step has another action
   * @param entries how many entries it copied or deleted
   * @param bytes how many bytes it copied
   * @param kept how many entries it did not delete, because it could not prove that this was safe
   * @param responses for the next step
   */
  public record Result(
      boolean finished, String position, long entries, long bytes, long kept, Responses responses) {
    /** The result of a step that passes on no response. */
    public Result(boolean finished, String position, long entries, long bytes, long kept) {
      this(finished, position, entries, bytes, kept, Responses.NONE);
    }
  }

  /**
   * What a step has read from the store, and the next one would otherwise read again. Unlike the
   * position, it is never saved, and a step must work without it.
   */
  public interface Responses {
    Responses NONE = new Responses() {};

    /**
     * After the last step of {@link Action#COPY}: the first page of {@link
     * UnderFileSystem#listFlat} for the destination, if the step has read it.
     */
    default Optional<UfsFlatListing.Page> copies() {
      return Optional.empty();
    }
  }

  /** The name of the whole change in metrics. */
  public String operation() {
    return action == Action.DELETE ? "delete_recursive" : "rename";
  }
}
