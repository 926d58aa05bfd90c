package io.cadastre.core.block;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;

/** The constants of the wire format. The tags of the numbers are in {@link Column}. */
public final class Frames {
  public static final int VERSION = 1;
  public static final String MEDIA_TYPE = "application/vnd.cadastre.blocks.v" + VERSION;

  /** A frame's length and kind precede its payload, and a checksum follows it. */
  static final int HEAD_BYTES = 5;

  static final byte ENTRIES = 'E';
  static final byte LAST_LINE = 'L';

  static final int DIRECTORY = 1;
  static final int NAMES = 2;
  static final int JSON_STYLES = 3;
  static final int PROTOBUF_STYLES = 4;
  static final int STYLE_NUMBERS = 5;
  static final int FINGERPRINTS = 14;

  static final byte NAME_END = '/';

  /** UTF-8 never has this byte. */
  static final byte FINGERPRINT_END = (byte) 0xff;

  private Frames() {}

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw damaged(otherwise, null);
    }
  }

  static MetadataException damaged(String reason, Throwable cause) {
    return new MetadataException(
        ErrorCode.INTERNAL, "A page of the listing is damaged: " + reason, cause);
  }
}
