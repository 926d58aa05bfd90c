package io.cadastre.engines;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.tools.DistCp;
import org.apache.hadoop.util.Tool;
import org.apache.hadoop.util.ToolRunner;

/**
 * Runs {@code hadoop} command lines in this JVM, with the manual's {@code core-site.xml}. The
 * working directory has the file {@code events.csv}.
 */
abstract class HadoopEngine implements Engine {
  private static final String HEADING = "Hadoop shell and distcp";

  private final Configuration site = new Configuration();
  private final List<String> examples;

  HadoopEngine(Manual manual) throws IOException {
    byte[] xml = manual.block(HEADING, "xml").getBytes(StandardCharsets.UTF_8);
    site.addResource(new ByteArrayInputStream(xml));
    BareStores.settings().forEach(site::set);
    // Each command gets its own client, with its own -D settings, as in a process of its own.
    site.set("fs.cadastre.impl.disable.cache", "true");
    site.set("mapreduce.client.completion.pollinterval", "100");
    site.set("mapreduce.jobtracker.staging.root.dir", "${hadoop.tmp.dir}/staging");
    site.set("yarn.app.mapreduce.am.staging-dir", "${hadoop.tmp.dir}/staging");
    examples = manual.block(HEADING, "sh").lines().toList();
    Files.writeString(Path.of("events.csv"), "id,day;1,7");
  }

  /** The manual's command lines that start with this text. */
  final List<String> examples(String prefix) {
    List<String> found = examples.stream().filter(line -> line.startsWith(prefix)).toList();
    if (found.isEmpty()) {
      throw new IllegalStateException("docs/clients/hadoop-spark.md has no example of " + prefix);
    }
    return found;
  }

  /** Runs a command that must succeed, and returns its standard output. */
  final String run(Place place, String line) throws Exception {
    PrintStream out = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      int code = exitCode(place, line);
      if (code != 0) {
        throw new IOException("'" + place.adapt(line) + "' exited with code " + code);
      }
    } finally {
      System.setOut(out);
    }
    // Hadoop prints URLs without an authority in both spellings.
    return printed
        .toString(StandardCharsets.UTF_8)
        .replace(place.url(), "")
        .replace(place.url().replace(":///", ":/"), "")
        .replaceAll("\\s+", " ");
  }

  /** Runs a command line that is written as in the manual. Words are separated by spaces. */
  final int exitCode(Place place, String line) throws Exception {
    String[] words = Arrays.stream(line.split(" ")).map(place::adapt).toArray(String[]::new);
    Configuration configuration = new Configuration(site);
    Tool tool = words[1].equals("distcp") ? new DistCp(configuration, null) : new FsShell();
    return ToolRunner.run(configuration, tool, Arrays.copyOfRange(words, 2, words.length));
  }
}
