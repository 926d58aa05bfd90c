package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.shell.ShellWords;
import java.text.Normalizer;
import java.text.Normalizer.Form;

/**
 * Explains a "not found" error that Unicode normalization causes. Unicode can write `ü` as one code
 * point or as two. Both forms look the same but are different names, so a name created on macOS may
 * not match one typed elsewhere.
 */
final class UnicodeVariants {
  private static final String NOT_FOUND = MetadataException.notFound("").getMessage();

  /** Matches a letter with combining marks, other characters beyond ASCII, and pattern syntax. */
  private static final String FORMED = "(?:.\\p{M}+|[^\\x00-\\x7f]|[\\[\\]\\\\])+";

  private final MetadataClient client;

  UnicodeVariants(MetadataClient client) {
    this.client = client;
  }

  /** Adds a hint to the error if the path exists in another normalization form. */
  MetadataException mentioned(MetadataException failure) {
    if (!failure.getMessage().startsWith(NOT_FOUND)) {
      return failure;
    }
    String path = failure.getMessage().substring(NOT_FOUND.length());
    for (Form form : new Form[] {Form.NFC, Form.NFD}) {
      String other = Normalizer.normalize(path, form);
      if (!other.equals(path) && exists(other)) {
        String pattern = Normalizer.normalize(path, Form.NFD).replaceAll(FORMED, "*");
        MetadataException said =
            new MetadataException(
                ErrorCode.NOT_FOUND,
                failure.getMessage()
                    + ". A path with the same characters exists in another Unicode normalization form"
                    + " ("
                    + form
                    + "). To find it, run `cadastre fs ls -d "
                    + ShellWords.quote(pattern)
                    + "`",
                failure);
        failure.context().forEach(said::with);
        return said;
      }
    }
    return failure;
  }

  private boolean exists(String path) {
    try {
      return client.exists(path).value();
    } catch (MetadataException e) {
      // Report the original error instead of this one.
      return false;
    }
  }
}
