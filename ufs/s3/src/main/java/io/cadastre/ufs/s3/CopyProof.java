package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;

/**
 * Decides whether the object at a rename's destination is that rename's copy. Callers collect the
 * evidence, and act on the result; {@link #of} sends no request.
 *
 * <ul>
 *   <li>An original may be deleted if the destination has this rename's copy of this version.
 *   <li>It may also be deleted if the destination has its ETag, unless another rename has made that
 *       object. An undo of the other rename could still delete it.
 *   <li>A copy may be deleted if this rename has made it, and the source still has that version.
 * </ul>
 *
 * <p>For the first 250,000 originals, the journal has what this check needs. For later ones, and
 * for a copy with a new ETag, a HEAD reads the stamp.
 *
 * @param isMade whether the rename has copied this version, even if the result is damaged
 * @param replacesOriginal whether the original may be deleted
 */
record CopyProof(Maker maker, boolean isMade, boolean replacesOriginal) {
  /** Who has written the object. */
  enum Maker {
    THIS_RENAME,
    UNKNOWN,
    /** It has another stamp, but the store may have copied that stamp from the original. */
    PROBABLY_OTHER,
    OTHER
  }

  /**
   * What a rename knows about itself.
   *
   * @param id null if it is unknown
   * @param beganUnstamped whether an earlier release has made its first copies, without stamps
   * @param mayHaveOtherId whether its copies may carry an id that it has lost
   */
  record Rename(String id, boolean beganUnstamped, boolean mayHaveOtherId) {
    /** An interrupted rename of one file, whose id was not journaled. */
    static final Rename UNKNOWN = new Rename(null, false, true);

    static Rename withId(String id) {
      return new Rename(id, false, false);
    }

    /** A position has no groups if an earlier release has made it, or if the id is lost. */
    static Rename at(StepPosition at) {
      return new Rename(at.renameId(), at.isOfEarlierRelease(), at.groups().count() == 0);
    }
  }

  /** What is known about the object at the destination. */
  sealed interface Evidence {
    ObjectStatus object();
  }

  /**
   * A listing has no stamps, so the rename's position must supply the proof.
   *
   * @param inCopiedGroup whether {@link CopiedGroups} has this version of the original
   */
  record Listed(ObjectStatus object, boolean inCopiedGroup, CopiedOriginals copiedUnstamped)
      implements Evidence {}

  /**
   * @param mayLackStamp whether a rename could have written this object without its own stamp
   * @param reportedEtag from the response to this rename's copy request; null if unknown
   * @param originalStamp null if it was not read
   */
  record Head(
      ObjectStatus object,
      RequestStamp stamp,
      boolean mayLackStamp,
      String reportedEtag,
      RequestStamp originalStamp)
      implements Evidence {
    Head withReportedEtag(String etag) {
      return new Head(object, stamp, mayLackStamp, etag, originalStamp);
    }

    Head withOriginal(StampedObject original) {
      return new Head(object, stamp, mayLackStamp, reportedEtag, original.stamp());
    }

    /** An endpoint that ignores new metadata gives a copy the stamp of its original. */
    boolean mayBeStampedByRename() {
      return stamp.isOfCopy() && !stamp.equals(originalStamp);
    }
  }

  /**
   * @param original the current version at the source; null if it is absent or unknown
   */
  static CopyProof of(Rename rename, ObjectStatus original, Evidence evidence) {
    ObjectStatus object = evidence.object();
    boolean sameSize = original != null && original.size() == object.size();
    boolean sameEtag = sameSize && original.condition() != null && original.hasContentOf(object);
    if (evidence instanceof Listed listed) {
      return new CopyProof(
          Maker.UNKNOWN,
          false,
          (sameEtag && listed.inCopiedGroup())
              || (sameSize && listed.copiedUnstamped().includes(original)));
    }
    Head head = (Head) evidence;
    boolean ofThisVersion = original != null && head.stamp().isOfVersion(original, object.key());
    if (rename.id() != null && head.stamp().isOfRename(rename.id())) {
      return new CopyProof(Maker.THIS_RENAME, ofThisVersion, ofThisVersion && sameSize);
    }
    if (object.condition() != null
        && object.etag().equals(head.reportedEtag())
        && !head.mayBeStampedByRename()) {
      return new CopyProof(Maker.THIS_RENAME, true, sameSize);
    }
    boolean copiedWithOtherId = ofThisVersion && sameSize;
    return new CopyProof(
        unprovenMaker(rename, head, sameSize),
        rename.id() == null ? copiedWithOtherId : rename.beganUnstamped() && sameEtag,
        copiedWithOtherId ? rename.mayHaveOtherId() : sameEtag && !head.mayBeStampedByRename());
  }

  private static Maker unprovenMaker(Rename rename, Head head, boolean sameSize) {
    if (rename.id() == null || rename.beganUnstamped()) {
      return Maker.UNKNOWN;
    }
    if (!sameSize || !head.mayLackStamp()) {
      return Maker.OTHER;
    }
    return head.stamp().value().isEmpty() ? Maker.UNKNOWN : Maker.PROBABLY_OTHER;
  }

  /** Whether this rename has written the object, from any version of the original. */
  boolean isOurs() {
    return maker == Maker.THIS_RENAME;
  }

  /** Whether the copy may be deleted. */
  boolean allowsUndo() {
    return isOurs() && replacesOriginal;
  }
}
