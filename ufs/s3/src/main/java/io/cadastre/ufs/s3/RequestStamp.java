package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * User metadata that identifies the request or the rename that wrote an object. Names, sizes and
 * ETags cannot do that: another program can write an equal object, and a copy can get a new ETag.
 *
 * <p>The stamp of a copy is {@code RENAME-ORIGIN}: the random id of the rename, and a hash of both
 * keys and the original's fingerprint. Later releases must be able to read it.
 */
public record RequestStamp(String value) {
  static final String NAME = "cadastre-request";
  public static final String HEADER = ObjectHeaders.USER_METADATA + NAME;
  static final int RENAME_ID_CHARS = 16;

  private static final Pattern CREATED =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  public static RequestStamp next() {
    return new RequestStamp(UUID.randomUUID().toString());
  }

  static String newRenameId() {
    return hash(next().value());
  }

  static RequestStamp ofCopy(String renameId, ObjectStatus original, String copyKey) {
    return new RequestStamp(renameId + origin(original, copyKey));
  }

  /** The stamp of an object; its value is empty if the object has none. */
  static RequestStamp of(HeadObjectResponse object) {
    return new RequestStamp(object.sdkHttpResponse().firstMatchingHeader(HEADER).orElse(""));
  }

  private static String origin(ObjectStatus original, String copyKey) {
    String version =
        original.condition() == null
            ? original.size() + " " + original.toFile("").mtimeMillis()
            : original.fingerprint();
    return "-" + hash(original.key() + '\0' + version + '\0' + copyKey);
  }

  private static String hash(String text) {
    return HexFormat.of()
        .formatHex(
            Md5Utils.computeMD5Hash(text.getBytes(StandardCharsets.UTF_8)), 0, RENAME_ID_CHARS / 2);
  }

  /** Whether {@link #next} has made it, so that the object is not a copy. */
  boolean isOfCreate() {
    return CREATED.matcher(value).matches();
  }

  /** Whether a rename has made the stamped object. */
  boolean isOfCopy() {
    return !value.isEmpty() && !isOfCreate();
  }

  boolean isOfRename(String renameId) {
    return value.startsWith(renameId + "-");
  }

  /** Whether some rename has made the stamped object from this version of the original. */
  boolean isOfVersion(ObjectStatus original, String copyKey) {
    return value.endsWith(origin(original, copyKey));
  }

  boolean isOn(HeadObjectResponse object) {
    return equals(of(object));
  }
}
