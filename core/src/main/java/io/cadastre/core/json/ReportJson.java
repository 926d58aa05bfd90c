package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.ReportLine;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A line of a master's report for programs: its words, and the number among them. */
public final class ReportJson {
  private static final Pattern DIGITS = Pattern.compile("-?\\d{1,18}");
  private static final Pattern NEXT_WORD = Pattern.compile("[^A-Za-z0-9]+([A-Za-z0-9]?)");

  private static final JsonMapping<ReportLine> LINE =
      JsonMapping.of(ReportLine.class, "ReportLine", "One fact about a master.")
          .has("section", STRING, "The heading under which `cadastre report` prints it.")
          .has("key", STRING, "Its label for people.")
          .has("value", STRING, "Its value as text.")
          .has("name", STRING, "The label in camelCase.")
          .from(line -> camelCase(line.getKey()))
          .nullable("number", INTEGER, "The value, if it is an integer.")
          .from(line ->
              Optional.of(line.getValue()).filter(DIGITS.asMatchPredicate()).map(Long::valueOf))
          .optional("code", STRING, "For a warning: its code, as in `/health`.");

  public static final Schema LINE_SCHEMA = LINE.schema();

  private ReportJson() {}

  public static Json line(ReportLine line) {
    return LINE.toJson(line);
  }

  private static String camelCase(String words) {
    Matcher next = NEXT_WORD.matcher(words);
    return next.replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
  }
}
