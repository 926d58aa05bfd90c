package io.cadastre.engines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The examples of a page of the manual, with the test's masters in place of the page's. */
final class Manual {
  static final String EXAMPLE_MOUNT = "cadastre:///lake";

  private static final String EXAMPLE_MASTERS =
      "m1.example:19872,m2.example:19872,m3.example:19872";

  private final Path page;
  private final String text;

  Manual(Path page, String masters) throws IOException {
    this.page = page;
    text = Files.readString(page).replace(EXAMPLE_MASTERS, masters);
  }

  /** The first fenced block of this language below a second-level heading. */
  String block(String heading, String language) {
    for (String section : text.split("\n## ")) {
      Matcher block = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(section);
      if (section.startsWith(heading + "\n") && block.find()) {
        if (block.group(1).contains(".example")) {
          throw new IllegalStateException(
              "The examples in '" + heading + "' must name the masters as " + EXAMPLE_MASTERS);
        }
        return block.group(1);
      }
    }
    throw new IllegalStateException(
        page + " has no " + language + " block in the section '" + heading + "'");
  }

  /** A section's lines for {@code spark-defaults.conf}. */
  Map<String, String> sparkSettings(String heading) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String line : block(heading, "properties").lines().toList()) {
      String[] parts = line.split(" +", 2);
      settings.put(parts[0], parts[1]);
    }
    return settings;
  }
}
