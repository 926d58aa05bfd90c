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
 * @param newEtags whether the store gives a copy its own ETag, as it does with SSE-KMS
 * @param marked whether the directory has a marker, which is deleted last
 * @param after the last key that is done, without the directory's prefix; null before the first
 * @param copied the originals whose copies have other ETags
 * @param upload the multipart copy in progress; null if there is none
 */
record StepPosition(
    Action action,
    boolean file,
    boolean newEtags,
    boolean marked,
    String after,
    CopiedOriginals copied,
    Upload upload) {
  private static final int UPLOAD_FIELD = 4;

  /**
   * A multipart copy.
   *
   * @param key of the destination
   * @param etag of the source
   * @param parts the ETags of the first parts
   */
  record Upload(String key, String id, String etag, List<String> parts) {}

  static StepPosition start(Action action, boolean file) {
    return new StepPosition(action, file, false, false, null, CopiedOriginals.NONE, null);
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
    return new StepPosition(
        step.action(),
        flags.contains("f"),
        flags.contains("e"),
        same && flags.contains("m"),
        same && flags.contains("a") ? fields.get(2) : null,
        new CopiedOriginals(fields.get(3)),
        fields.size() > UPLOAD_FIELD ? upload(fields.subList(UPLOAD_FIELD, fields.size())) : null);
  }

  private static Upload upload(List<String> fields) {
    return new Upload(
        fields.get(0), fields.get(1), fields.get(2), fields.subList(3, fields.size()));
  }

  String text() {
    String flags =
        (file ? "f" : "")
            + (newEtags ? "e" : "")
            + (marked ? "m" : "")
            + (after == null ? "" : "a");
    List<String> fields =
        new ArrayList<>(List.of(action.name(), flags, after == null ? "" : after, copied.text()));
    if (upload != null) {
      fields.addAll(List.of(upload.key(), upload.id(), upload.etag()));
      fields.addAll(upload.parts());
    }
    return fields.stream()
        .map(field -> URLEncoder.encode(field, StandardCharsets.UTF_8))
        .collect(Collectors.joining(" "));
  }

  StepPosition withAfter(String key) {
    return new StepPosition(action, file, newEtags, marked, key, copied, upload);
  }

  StepPosition withNewEtags() {
    return new StepPosition(action, file, true, marked, after, copied, upload);
  }

  StepPosition withMarker() {
    return new StepPosition(action, file, newEtags, true, after, copied, upload);
  }

  StepPosition withUpload(Upload next) {
    return new StepPosition(action, file, newEtags, marked, after, copied, next);
  }

  StepPosition withCopied(List<ObjectStatus> originals) {
    return new StepPosition(action, file, newEtags, marked, after, copied.with(originals), upload);
  }
}
