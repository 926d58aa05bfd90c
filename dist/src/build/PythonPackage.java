import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.LocalDateTime;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packages the Python client without Python, so that the build needs only a JDK. Writes a wheel
 * (PEP 427). python/tests/test_distribution.py compares the wheel with the one that setuptools
 * builds.
 *
 * <p>Usage: java PythonPackage.java CHECKOUT VERSION OUTPUT_DIRECTORY
 */
public final class PythonPackage {
  private static final String PACKAGE = "cadastre_fsspec";
  private static final Pattern TABLE = Pattern.compile("\\[(.+)]");
  private static final Pattern ASSIGNMENT = Pattern.compile("([\\w-]+) = (.+)");
  private static final Pattern STRING = Pattern.compile("\"([^\"]*)\"");

  /** A fixed time makes the wheel reproducible. */
  private static final LocalDateTime FILE_TIME = LocalDateTime.of(2020, 1, 1, 0, 0);

  /** The strings in pyproject.toml, by table and key. */
  private final Map<String, Map<String, List<String>>> tables = new LinkedHashMap<>();

  /** The text of the package's files, by their paths in the package. */
  private final Map<String, String> sources = new LinkedHashMap<>();

  private final String license;

  private PythonPackage(Path python) throws IOException {
    Map<String, List<String>> table = new LinkedHashMap<>();
    for (String line : Files.readAllLines(python.resolve("pyproject.toml"))) {
      Matcher header = TABLE.matcher(line);
      Matcher assignment = ASSIGNMENT.matcher(line);
      if (header.matches()) {
        table = tables.computeIfAbsent(header.group(1), name -> new LinkedHashMap<>());
      } else if (assignment.matches()) {
        table.put(
            assignment.group(1),
            STRING.matcher(assignment.group(2)).results().map(found -> found.group(1)).toList());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        throw new IOException("pyproject.toml: expected [table] or key = value, got " + line);
      }
    }
    license = Files.readString(python.resolve(project("license-files")));
    try (Stream<Path> files = Files.walk(python.resolve(PACKAGE))) {
      for (Path file : files.sorted().toList()) {
        String name = python.resolve(PACKAGE).relativize(file).toString();
        if (name.endsWith(".py") || name.equals("py.typed")) {
          sources.put(name, Files.readString(file));
        }
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    Path checkout = Path.of(arguments[0]);
    PythonPackage built = new PythonPackage(checkout.resolve("python"));
    String version = arguments[1].replace("-SNAPSHOT", ".dev0");
    if (!built.project("version").equals(version)) {
      throw new IOException(
          "The version in python/pyproject.toml differs from that in pom.xml; set it to "
              + version);
    }
    Path output = Files.createDirectories(Path.of(arguments[2]));
    built.writeWheel(output, version);
  }

  private String project(String key) {
    return tables.get("project").get(key).get(0);
  }

  private void writeWheel(Path directory, String version)
      throws IOException, NoSuchAlgorithmException {
    String release = project("name").replace('-', '_') + "-" + version;
    String info = release + ".dist-info/";
    Map<String, String> files = new LinkedHashMap<>();
    sources.forEach((name, text) -> files.put(PACKAGE + "/" + name, text));
    files.put(info + "licenses/" + project("license-files"), license);
    files.put(info + "METADATA", metadata(version));
    files.put(
        info + "WHEEL",
        "Wheel-Version: 1.0\nGenerator: cadastre\nRoot-Is-Purelib: true\nTag: py3-none-any\n");
    files.put(info + "entry_points.txt", entryPoints());
    files.put(info + "RECORD", record(files) + info + "RECORD,,\n");
    Path wheel = directory.resolve(release + "-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheel))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(FILE_TIME);
        zip.putNextEntry(entry);
        zip.write(file.getValue().getBytes(UTF_8));
      }
    }
  }

  private String metadata(String version) {
    StringBuilder text = new StringBuilder("Metadata-Version: 2.4\n");
    text.append("Name: " + project("name") + "\n");
    text.append("Version: " + version + "\n");
    text.append("Summary: " + project("description") + "\n");
    text.append("License-Expression: " + project("license") + "\n");
    text.append("License-File: " + project("license-files") + "\n");
    text.append("Requires-Python: " + project("requires-python") + "\n");
    for (String dependency : tables.get("project").get("dependencies")) {
      text.append("Requires-Dist: " + dependency + "\n");
    }
    for (var extra : tables.get("project.optional-dependencies").entrySet()) {
      text.append("Provides-Extra: " + extra.getKey() + "\n");
      for (String dependency : extra.getValue()) {
        text.append("Requires-Dist: " + dependency + "; extra == \"" + extra.getKey() + "\"\n");
      }
    }
    return text.toString();
  }

  private String entryPoints() {
    StringBuilder text = new StringBuilder();
    tables.forEach(
        (table, entries) -> {
          if (table.startsWith("project.entry-points.")) {
            text.append(text.isEmpty() ? "" : "\n").append("[" + table.split("\"")[1] + "]\n");
            entries.forEach((name, target) -> text.append(name + " = " + target.get(0) + "\n"));
          }
        });
    return text.toString();
  }

  private static String record(Map<String, String> files) throws NoSuchAlgorithmException {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> file : files.entrySet()) {
      byte[] bytes = file.getValue().getBytes(UTF_8);
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
      String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
      text.append(file.getKey() + ",sha256=" + encoded + "," + bytes.length + "\n");
    }
    return text.toString();
  }
}
