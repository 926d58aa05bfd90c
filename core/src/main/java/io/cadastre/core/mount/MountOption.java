package io.cadastre.core.mount;

/**
 * One option of a mount. A secret is given as a reference, {@code env:NAME} or {@code file:PATH}.
 */
public record MountOption(String name, String value) {
  /**
   * The name of the option that makes the entries that a sync finds inherit owner, group and mode
   * from their directory. It applies only to stores without owners.
   */
  public static final String INHERIT = "permissions.inherit";

  /** The names that the mount leaves out; see {@code Exclusions}. */
  public static final String EXCLUDE = "exclude";

  /** The secrets that authorize notifications to the mount's webhook, separated by white space. */
  public static final String WEBHOOK_SECRET = "s3.events.secret";
}
