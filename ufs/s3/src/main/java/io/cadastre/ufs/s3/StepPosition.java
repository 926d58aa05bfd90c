package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The position of a {@link UfsStep}. Its text is journaled, so later releases must be able to read
 * it: URL-encoded fields, separated by spaces.
 *
 * @param action the action to which `after` and `marked` belong
 * @param file whether the source is one object, and not a directory
 * @param renameId identifies the copies of this rename; see {@link RequestStamp}
 * @param restarts how often the multipart copy of the next object was started again
 * @param marked whether the directory has a marker, which is deleted last
 * @param after the last key that is done, without the directory's prefix; null before the first
 * @param copied the originals whose copies have other ETags and no stamps
 * @param upload the multipart copy in progress; null if there is none
 */
record StepPosition(
    Action action,
    boolean file,
    String renameId,
    int restarts,
    boolean marked,
    String after,
    CopiedOriginals copied,
    Upload upload) {
  private static final int UPLOAD_FIELD = 4;

  /** Precedes the rename id in the field of `copied`. Earlier releases read both as checksums. */
  private static final String ID_PREFIX = "rename--";

  /** The id of a rename that an earlier release has begun. Its first copies have no stamps. */
  private static final String NO_ID = "0".repeat(RequestStamp.RENAME_ID_CHARS);

  /**
   * A multipart copy.
   *
   * @param key of the destination
   * @param etag of the source
   * @param parts the ETags of the first parts
   */
  record Upload(String key, String id, String etag, List<String> parts) {}

  static StepPosition start(Action action, boolean file) {
    return new StepPosition(
        action, file, RequestStamp.newRenameId(), 0, false, null, CopiedOriginals.NONE, null);
  }

  /** Where a step starts: at the first key, if the previous step had another action. */
  static StepPosition of(UfsStep step) {
    if (step.position().isEmpty()) {
      return start(step.action(), false);
    }
    List<String> fields =
        Arrays.stream(step.position().split(" ", -1))
            .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
            .toList();
    boolean same = fields.get(0).equals(step.action().name());
    String flags = fields.get(1);
    String ids =
        fields.get(3).startsWith(ID_PREFIX)
            ? fields.get(3).substring(ID_PREFIX.length())
            : NO_ID + fields.get(3);
    return new StepPosition(
        step.action(),
        flags.contains("f"),
        ids.substring(0, NO_ID.length()),
        (int) flags.chars().filter(flag -> flag == 'r').count(),
        same && flags.contains("m"),
        same && flags.contains("a") ? fields.get(2) : null,
        new CopiedOriginals(ids.substring(NO_ID.length())),
        fields.size() > UPLOAD_FIELD ? upload(fields.subList(UPLOAD_FIELD, fields.size())) : null);
  }

  private static Upload upload(List<String> fields) {
    return new Upload(
        fields.get(0), fields.get(1), fields.get(2), fields.subList(3, fields.size()));
  }

  String text() {
    String flags =
        (file ? "f" : "") + "r".repeat(restarts) + (marked ? "m" : "") + (after == null ? "" : "a");
    List<String> fields =
        new ArrayList<>(
            List.of(
                action.name(),
                flags,
                after == null ? "" : after,
                ID_PREFIX + renameId + copied.text()));
    if (upload != null) {
      fields.addAll(List.of(upload.key(), upload.id(), upload.etag()));
      fields.addAll(upload.parts());
    }
    return fields.stream()
        .map(field -> URLEncoder.encode(field, StandardCharsets.UTF_8))
        .collect(Collectors.joining(" "));
  }

  StepPosition withAfter(String key) {
    return new StepPosition(action, file, renameId, 0, marked, key, copied, upload);
  }

  boolean isOfEarlierRelease() {
    return renameId.equals(NO_ID);
  }

  /** Drops the upload, so that the object is copied again. */
  StepPosition restarted() {
    return new StepPosition(action, file, renameId, restarts + 1, marked, after, copied, null);
  }

  StepPosition withMarker() {
    return new StepPosition(action, file, renameId, restarts, true, after, copied, upload);
  }

  StepPosition withUpload(Upload next) {
    return new StepPosition(action, file, renameId, restarts, marked, after, copied, next);
  }

  StepPosition withCopied(ObjectStatus original) {
    return new StepPosition(
        action, file, renameId, restarts, marked, after, copied.with(original), upload);
  }
}
