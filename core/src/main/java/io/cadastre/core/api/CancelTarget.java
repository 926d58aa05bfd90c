package io.cadastre.core.api;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The id of running work, as `top` shows it and `fs cancel` accepts it. */
public sealed interface CancelTarget {
  /** A rename or recursive delete in a store, by its path or its destination. */
  record Change(NamespacePath path) implements CancelTarget {}

  /** A background task, such as a load. */
  record Task(long id) implements CancelTarget {}

  /** A listing, a diff or a foreground load. Only the master that runs it knows it. */
  record Call(long number, String master) implements CancelTarget {
    private static final Pattern FORM = Pattern.compile("([0-9a-z]{1,12})@([^/\\s]{1,255})");

    public String id() {
      return Long.toString(number, Character.MAX_RADIX) + "@" + master;
    }
  }

  /**
   * @param field the argument's name, for the error
   * @throws MetadataException INVALID_ARGUMENT or INVALID_PATH
   */
  static CancelTarget parse(String text, String field) {
    if (text.startsWith("/")) {
      return new Change(NamespacePath.of(text));
    }
    if (text.matches("[0-9]{1,18}")) {
      return new Task(Long.parseLong(text));
    }
    Matcher call = Call.FORM.matcher(text);
    if (call.matches()) {
      return new Call(Long.parseLong(call.group(1), Character.MAX_RADIX), call.group(2));
    }
    throw MetadataException.invalid(
        field,
        "'"
            + text
            + "' is not an absolute path, a task id such as 7, or a call id such as mjx3k2a1@m1;"
            + " `cadastre top` shows the ids of running work");
  }
}
