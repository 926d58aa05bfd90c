package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The position of a {@link UfsStep}. Its text is journaled, so later releases must be able to read
 * it: URL-encoded fields, separated by spaces.
 *
 * @param action the action to which `marked`, `inDirectories` and `after` belong
 * @param file whether the source is one object, and not a directory
 * @param renameId identifies the copies of this rename; see {@link RequestStamp}
 * @param restarts how often the copy of the next object was started again
 * @param marked whether the directory has a marker, which is deleted last
 * @param inDirectories whether `after` is in real directories, which go when they are empty
 * @param after the last key that is done, without the directory's prefix; null before the first
 * @param copied the originals whose copies have other ETags and no stamps
 * @param groups the originals that this rename has copied
 * @param uploads the copies of large objects that are in progress, in key order
 */
public record StepPosition(
    Action action,
    boolean file,
    String renameId,
    int restarts,
    boolean marked,
    boolean inDirectories,
    String after,
    CopiedOriginals copied,
    CopiedGroups groups,
    List<Upload> uploads) {
  private static final int UPLOAD_FIELD = 4;

  /** Precedes the rename id in the field of `copied`. Earlier releases read both as checksums. */
  private static final String ID_PREFIX = "rename--";

  /** The id of a rename that an earlier release has begun. Its first copies have no stamps. */
  private static final String NO_ID = "0".repeat(RequestStamp.RENAME_ID_CHARS);

  /**
   * The field `PARTS:PART_BYTES:ETAG`. An earlier release has only the ETag there, and other part
   * sizes. Each release finds that the other's upload does not fit the source, and starts it again.
   */
  private static final Pattern LAYOUT = Pattern.compile("([0-9]+):([0-9]+):(.*)", Pattern.DOTALL);

  /**
   * The copy of a large object: a multipart upload, or one CopyObject as its only part. The latter
   * is in a position before it is sent, so that a new leader knows that it may arrive.
   *
   * @param key of the destination
   * @param etag of the source
   * @param partBytes 0 if unknown
   * @param parts the ETags of the first parts
   */
  public record Upload(String key, String id, String etag, long partBytes, List<String> parts) {
    private static final String WHOLE = "cadastre-whole-";

    static Upload whole(Copy copy) {
      ObjectStatus source = copy.source();
      String id = WHOLE + RequestStamp.newRenameId();
      return new Upload(copy.key(), id, source.etag(), source.size(), List.of());
    }

    boolean isWhole() {
      return id.startsWith(WHOLE);
    }

    Upload withParts(List<String> etags) {
      return new Upload(key, id, etag, partBytes, List.copyOf(etags));
    }

    int partCount(ObjectStatus source) {
      return Math.toIntExact((source.size() + partBytes - 1) / partBytes);
    }

    long copiedBytes(ObjectStatus source) {
      return Math.min(source.size(), parts.size() * partBytes);
    }

    boolean hasAllParts(ObjectStatus source) {
      return copiedBytes(source) == source.size();
    }
  }

  static StepPosition start(Action action, boolean file) {
    return new StepPosition(
        action,
        file,
        RequestStamp.newRenameId(),
        0,
        false,
        false,
        null,
        CopiedOriginals.NONE,
        CopiedGroups.NONE,
        List.of());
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
        same && flags.contains("d"),
        same && flags.contains("a") ? fields.get(2) : null,
        new CopiedOriginals(ids.substring(NO_ID.length())),
        CopiedGroups.in(flags),
        uploads(fields.subList(UPLOAD_FIELD, fields.size())));
  }

  private static List<Upload> uploads(List<String> fields) {
    List<Upload> uploads = new ArrayList<>();
    for (List<String> rest = fields; !rest.isEmpty(); ) {
      Matcher layout = LAYOUT.matcher(rest.get(2));
      if (!layout.matches()) {
        return List.of(new Upload(rest.get(0), rest.get(1), rest.get(2), 0, List.of()));
      }
      int end = 3 + Integer.parseInt(layout.group(1));
      long partBytes = Long.parseLong(layout.group(2));
      uploads.add(
          new Upload(rest.get(0), rest.get(1), layout.group(3), partBytes, rest.subList(3, end)));
      rest = rest.subList(end, rest.size());
    }
    return uploads;
  }

  String text() {
    String flags =
        (file ? "f" : "")
            + "r".repeat(restarts)
            + (marked ? "m" : "")
            + (inDirectories ? "d" : "")
            + (after == null ? "" : "a");
    List<String> fields =
        new ArrayList<>(
            List.of(
                action.name(),
                flags + groups.text(),
                after == null ? "" : after,
                ID_PREFIX + renameId + copied.text()));
    for (Upload upload : uploads) {
      String layout = upload.parts().size() + ":" + upload.partBytes() + ":" + upload.etag();
      fields.addAll(List.of(upload.key(), upload.id(), layout));
      fields.addAll(upload.parts());
    }
    return fields.stream()
        .map(field -> URLEncoder.encode(field, StandardCharsets.UTF_8))
        .collect(Collectors.joining(" "));
  }

  StepPosition withAfter(String key) {
    return new StepPosition(
        action, file, renameId, 0, marked, inDirectories, key, copied, groups, uploads);
  }

  boolean isOfEarlierRelease() {
    return renameId.equals(NO_ID);
  }

  StepPosition restarted() {
    return new StepPosition(
        action,
        file,
        renameId,
        restarts + 1,
        marked,
        inDirectories,
        after,
        copied,
        groups,
        uploads);
  }

  StepPosition withMarker() {
    return new StepPosition(
        action, file, renameId, restarts, true, inDirectories, after, copied, groups, uploads);
  }

  StepPosition withoutMarker() {
    return new StepPosition(
        action, file, renameId, restarts, false, inDirectories, after, copied, groups, uploads);
  }

  StepPosition withInDirectories(boolean next) {
    return new StepPosition(
        action, file, renameId, restarts, marked, next, after, copied, groups, uploads);
  }

  StepPosition withUploads(List<Upload> next) {
    return new StepPosition(
        action, file, renameId, restarts, marked, inDirectories, after, copied, groups, next);
  }

  StepPosition withCopied(ObjectStatus original) {
    return new StepPosition(
        action,
        file,
        renameId,
        restarts,
        marked,
        inDirectories,
        after,
        copied.with(original),
        groups,
        uploads);
  }

  StepPosition withGroups(CopiedGroups next) {
    return new StepPosition(
        action, file, renameId, restarts, marked, inDirectories, after, copied, next, uploads);
  }
}
