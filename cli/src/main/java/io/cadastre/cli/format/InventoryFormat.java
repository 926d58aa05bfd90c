package io.cadastre.cli.format;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusJson;
import java.util.regex.Pattern;

/** The formats of an inventory. Every row has all columns, so that readers can infer a schema. */
public enum InventoryFormat {
  /** JSON Lines, with exact values. */
  JSON {
    @Override
    public String header() {
      return "";
    }

    @Override
    public String row(FileStatus entry, String path, String storeUri) {
      return Json.object()
          .put("path", path)
          .put("storeUri", storeUri.isEmpty() ? null : storeUri)
          .put("type", StatusJson.type(entry))
          .put("size", entry.getSize())
          .put("modified", entry.hasMtimeMillis() ? Json.utc(entry.getMtimeMillis()) : null)
          .put("owner", entry.getOwner())
          .put("group", entry.getGroup())
          .put("incomplete", entry.getIncomplete())
          .toString();
    }
  },

  /**
   * For spreadsheets. A path begins with a slash and a URI with its scheme, so neither is a number
   * or a formula, and both stay exact.
   */
  CSV {
    /** Excel reads UTF-8 only after a byte order mark. */
    @Override
    public String header() {
      return "\uFEFFpath,storeUri,type,size,modified,owner,group,incomplete\n";
    }

    @Override
    public String row(FileStatus entry, String path, String storeUri) {
      return String.join(
          ",",
          quoted(path),
          quoted(storeUri),
          StatusJson.type(entry),
          Long.toString(entry.getSize()),
          entry.hasMtimeMillis() ? Json.utc(entry.getMtimeMillis()) : "",
          quoted(asText(entry.getOwner())),
          quoted(asText(entry.getGroup())),
          Boolean.toString(entry.getIncomplete()));
    }
  };

  /** A name that a spreadsheet may take for a formula, a number, a boolean or a date. */
  private static final Pattern NOT_TEXT =
      Pattern.compile(
          "(?is)[^\\p{L}_].*|true|false"
              + "|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[-/. ]?[0-9][-/. 0-9]*");

  /** The text before the first row, with its line break. */
  public abstract String header();

  /**
   * One entry, without a line break.
   *
   * @param storeUri empty outside mounts
   */
  public abstract String row(FileStatus entry, String path, String storeUri);

  private static String asText(String name) {
    return NOT_TEXT.matcher(name).matches() ? "'" + name : name;
  }

  private static String quoted(String text) {
    return text.isEmpty() ? "" : '"' + text.replace("\"", "\"\"") + '"';
  }
}
