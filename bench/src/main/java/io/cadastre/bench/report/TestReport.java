package io.cadastre.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Summarizes the XML reports of tests: the slowest test classes, and the skipped tests by reason.
 * It uses only the JDK, so that scripts can run it as a source file after a failed build too.
 */
public final class TestReport {
  private static final int SLOWEST_CLASSES = 20;

  /** Deep enough for ufs/s3/target/surefire-reports/TEST-x.xml. */
  private static final int SEARCH_DEPTH = 5;

  private record TestClass(String name, double seconds) {}

  private final List<TestClass> classes = new ArrayList<>();
  private final Map<String, SortedSet<String>> skippedByReason = new TreeMap<>();

  private TestReport() {}

  /** Prints the summary for the checkout in the first argument. */
  public static void main(String[] args) throws IOException, ParserConfigurationException {
    System.out.print(of(Path.of(args[0])));
  }

  static String of(Path checkout) throws IOException, ParserConfigurationException {
    TestReport report = new TestReport();
    try (Stream<Path> files = Files.walk(checkout, SEARCH_DEPTH)) {
      for (Path file : files.filter(TestReport::isReport).toList()) {
        report.read(file);
      }
    }
    return report.text();
  }

  private static boolean isReport(Path file) {
    return file.toString().matches(".*/target/surefire-reports/TEST-[^/]*\\.xml");
  }

  private void read(Path file) throws IOException, ParserConfigurationException {
    Element suite;
    try {
      suite =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(file.toFile())
              .getDocumentElement();
    } catch (SAXException e) {
      throw new IOException("Cannot read the test report " + file, e);
    }
    classes.add(
        new TestClass(
            file.getFileName().toString().replaceFirst("^TEST-([\\w.]+).*\\.xml$", "$1"),
            Double.parseDouble(suite.getAttribute("time").replace(",", ""))));
    NodeList skips = suite.getElementsByTagName("skipped");
    for (int i = 0; i < skips.getLength(); i++) {
      Element skip = (Element) skips.item(i);
      Element test = (Element) skip.getParentNode();
      String name =
          test.getAttribute("classname").replaceFirst(".*\\.", "")
              + "."
              + test.getAttribute("name");
      skippedByReason.computeIfAbsent(reason(skip), reason -> new TreeSet<>()).add(name);
    }
  }

  /** A disabled test has a message; a failed assumption may have only its stack trace. */
  private static String reason(Element skip) {
    return (skip.getAttribute("message") + "\n" + skip.getTextContent())
        .strip()
        .lines()
        .findFirst()
        .orElse("no reason given")
        .replaceFirst("^.*(?=Assumption failed: )", "");
  }

  private static Stream<String> countByClass(SortedSet<String> tests) {
    Map<String, Integer> counts = new TreeMap<>();
    tests.forEach(test -> counts.merge(test.substring(0, test.indexOf('.')), 1, Integer::sum));
    return counts.entrySet().stream().map(count -> count.getKey() + " (" + count.getValue() + ")");
  }

  private String text() {
    StringBuilder text = new StringBuilder("\n== Slowest test classes\n");
    classes.stream()
        .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
        .limit(SLOWEST_CLASSES)
        .forEach(slow ->
            text.append(
                String.format(Locale.ROOT, "  %6.1f s  %s\n", slow.seconds(), slow.name())));
    text.append("\n== Skipped tests").append(skippedByReason.isEmpty() ? ": none\n" : "\n");
    skippedByReason.forEach((reason, tests) -> {
      text.append("  ").append(reason).append('\n');
      // A quick run skips too many tests to name each one.
      Stream<String> lines = reason.startsWith("Slow: ") ? countByClass(tests) : tests.stream();
      lines.forEach(line -> text.append("      ").append(line).append('\n'));
    });
    return text.toString();
  }
}
