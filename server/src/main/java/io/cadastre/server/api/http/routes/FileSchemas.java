package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.json.EntryField;
import io.cadastre.core.json.Schema;
import io.cadastre.core.json.Schema.Type;

/** The responses about files and directories. */
final class FileSchemas {
  private static final Schema XATTR =
      Schema.object("Xattr", "An extended attribute.")
          .has("name", STRING, "The name, such as user.team.")
          .optional("text", STRING, "The value, if it is valid UTF-8.")
          .has("base64", STRING, "The value in Base64.");

  static final Schema ENTRY = entry();

  static final Schema STATUS =
      Schema.object("Status", "The entry at a path.")
          .including(ENTRY)
          .including(CommonSchemas.READ_INFO)
          .optional(
              "exact", BOOLEAN, "With `verifies`: true if the sync interval of the path is 0.")
          .optional(
              "compared",
              BOOLEAN,
              "With `verifies`: true if this call has compared the path with its store.")
          .optional(
              "unverified",
              BOOLEAN,
              "With `verifies`: true if the entry was not compared with the store.");

  static final Schema LIST_END =
      Schema.object("ListEnd", "The last line of a complete listing.")
          .including(CommonSchemas.READ_INFO)
          .has("end", BOOLEAN, "Always true.")
          .has("entries", INTEGER, "The number of entries in the response.")
          .has("truncated", BOOLEAN, "True if `limit` ended the listing before its last entry.")
          .has(
              "resumed",
              BOOLEAN,
              "True if the listing continued on a newer state (`allowNewerView`). `stateIndex` is"
                  + " then that of its start.");

  private static final Schema TOTALS =
      Schema.object("Totals", "The totals of a file, or of a directory with its subtree.")
          .has("path", STRING, "The absolute path.")
          .has("directories", INTEGER, "The number of directories, including the path itself.")
          .has("files", INTEGER, "The number of files and symbolic links.")
          .has("bytes", INTEGER, "The total size of the files.")
          .optional(
              "unreadable",
              INTEGER,
              "With `skipUnreadable`: the number of directories whose contents are left out.")
          .optional(
              "partial",
              BOOLEAN,
              "True if the subtree has not been loaded as a whole, so that its stores may hold"
                  + " more. That needs `skipSync`, the load type NEVER or a `staleReason`.");

  private static final Schema ENTRY_TOTALS =
      Schema.object("EntryTotals", "The totals of one entry of a directory.")
          .including(TOTALS)
          .has("type", STRING, "`file`, `directory` or `symlink`.");

  static final Schema COUNT =
      Schema.object("Count", "The totals of a subtree.")
          .including(TOTALS)
          .including(CommonSchemas.READ_INFO)
          .time(
              "synced",
              Schema.Presence.OPTIONAL,
              "With `skipSync`: when the whole subtree was last compared with its stores, if that is known.")
          .optional("entries", INTEGER, "With `largest`: the number of the directory's entries.")
          .optional(
              "largest",
              Type.of(ENTRY_TOTALS).array(),
              "With `largest`: the entries with the most bytes, largest first.");

  static final Schema WRITTEN =
      Schema.object("Written", "The inode that was created or completed.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The requested path.")
          .has("id", INTEGER, "The inode id.")
          .has(
              "changed",
              BOOLEAN,
              "False if the namespace did not change, for example because the directory"
                  + " already existed.")
          .optional("storeUri", STRING, "After `/v1/create` on a mount: where to write the bytes.")
          .optional(
              "inheritsAcl",
              BOOLEAN,
              "After `/v1/create`: true below a default ACL. Create the file with the mode before"
                  + " the umask, and do not set its mode afterwards.");

  static final Schema DELETED =
      Schema.object("Deleted", "The result of a delete.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The requested path.")
          .has("deleted", BOOLEAN, "Whether anything was deleted.");

  static final Schema RENAMED =
      Schema.object("Renamed", "The result of a rename.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("source", STRING, "The old path.")
          .has("destination", STRING, "The new path.")
          .optional(
              "notice", STRING, "A warning that objects of another writer remain at the source.");

  static final Schema ATTRIBUTES_SET =
      Schema.object("AttributesSet", "The result of a change of attributes.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The requested path.")
          .has("changed", BOOLEAN, "Always true.")
          .optional("taskId", INTEGER, "With `recursive`: the id of the background task.");

  private FileSchemas() {}

  private static Schema entry() {
    Schema entry =
        Schema.object("Entry", "A file, directory or symbolic link.")
            .has("path", STRING, "The absolute path.");
    for (EntryField field : EntryField.values()) {
      String name = field.jsonName();
      String text = field.description();
      entry =
          switch (field.form()) {
            case KIND, TEXT, MODE -> entry.has(name, STRING, text);
            case NUMBER -> entry.has(name, INTEGER, text);
            case DIRECTORY_NUMBER, MILLIS -> entry.nullable(name, INTEGER, text);
            case OPTIONAL_TEXT, ACL_UNREADABLE -> entry.optional(name, STRING, text);
            case ISO_TIME -> entry.nullable(name, STRING, text);
            case FLAG -> entry.has(name, BOOLEAN, text);
            case OPTIONAL_FLAG -> entry.optional(name, BOOLEAN, text);
            case XATTRS -> entry.has(name, Type.of(XATTR).array(), text);
            case ACL -> entry.optional(name, STRING.array(), text);
          };
    }
    return entry;
  }
}
