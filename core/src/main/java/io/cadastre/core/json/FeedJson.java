package io.cadastre.core.json;

import static io.cadastre.core.json.JsonMapping.setIf;
import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedInfo;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Feeds and their changes as JSON, for the HTTP API and the command line. */
public final class FeedJson {
  private static final JsonMapping<FeedInfo.Mount> MOUNT =
      JsonMapping.of(FeedInfo.Mount.class, "FeedMount", "A mount that a feed covers.")
          .has("path", STRING, "The mount point.")
          .has(
              "sources",
              STRING.array(),
              "How it learns of changes that bypass Cadastre; empty if it does not.");

  private static final JsonMapping<FeedInfo> FEED =
      JsonMapping.of(FeedInfo.class, "Feed", "The change feed of a directory.")
          .has("path", STRING, "The directory.")
          .has("maxAgeMillis", INTEGER, "How long a change is retained.")
          .has("maxBytes", INTEGER, "The limit of `bytes`.")
          .has("changes", INTEGER, "The number of retained changes.")
          .has("bytes", INTEGER, "Their uncompressed size.")
          .time("retainedSince", "Every change after this time is retained.")
          .time("lastChange", "The time of the newest change; null if there was none.")
          .array("mounts", MOUNT, "The mounts around and below the directory.");

  private static final JsonMapping<FeedChange> CHANGE =
      JsonMapping.of(FeedChange.class, "FeedChange", "A change, with the attributes of its entry.")
          .has(
              "change",
              STRING,
              "`existing`, `created`, `completed`, `changed`, `renamed`, `deleted` or `reset`.")
          .from(FeedJson::kind)
          .has("path", STRING, "The absolute path.")
          .optional("oldPath", STRING, "The previous path of a renamed entry.")
          .has("type", STRING, "`file`, `directory` or `symlink`.")
          .from(change -> change.getInode().getKind().name().toLowerCase(Locale.ROOT))
          .has("size", INTEGER, "The size in bytes.")
          .from(change -> change.getInode().getSize())
          .has(
              "incomplete",
              BOOLEAN,
              "True for a file that is still being written, or was abandoned.")
          .from(change -> change.getInode().getIncomplete())
          .optional("storeUri", STRING, "The location in the store, while the store is mounted.")
          .optional(
              "fingerprint",
              STRING,
              "The store's version identifier, which may also change with a `chmod`.")
          .from(change -> change.getInode().getFingerprint())
          .optional(
              "contentVersion",
              STRING,
              "For a complete file: identifies the file and its contents.")
          .has(
              "newContents",
              BOOLEAN,
              "True if a complete file is new to the reader, or has new contents.")
          .optional(
              "id",
              INTEGER,
              "The inode id. A deleted or reset directory may lack it, and the next three.")
          .from(change -> change.getInode().getId())
          .optional("owner", STRING, "The owning user.")
          .from(change -> ifKnown(change, InodeBody::getOwner))
          .optional("group", STRING, "The owning group.")
          .from(change -> ifKnown(change, InodeBody::getGroup))
          .optional("mode", STRING, "The permission bits as four octal digits.")
          .from(change -> ifKnown(change, inode -> StatusJson.mode(inode.getMode())))
          .time("modified", "The modification time; null for a directory.")
          .from(change ->
              setIf(change.getInode().getKind() != InodeKind.DIRECTORY, change.getMtimeMillis()))
          .time("time", "When the namespace changed; for `existing`, the time of the listed state.")
          .has("stateIndex", INTEGER, "The state index at that time.")
          .has("position", STRING, "Resumes after this change.");

  public static final Schema FEED_SCHEMA = FEED.schema();
  public static final Schema CHANGE_SCHEMA = CHANGE.schema();

  private FeedJson() {}

  public static Json of(FeedInfo feed) {
    return FEED.toJson(feed);
  }

  public static Json of(FeedChange change) {
    return CHANGE.toJson(change);
  }

  /** Such as `created`. */
  public static String kind(FeedChange change) {
    return change.getKind().name().toLowerCase(Locale.ROOT);
  }

  /** A deleted or reset directory may come without its inode. */
  private static Optional<?> ifKnown(FeedChange change, Function<InodeBody, ?> attribute) {
    return setIf(change.getInode().getId() != 0, attribute.apply(change.getInode()));
  }
}
