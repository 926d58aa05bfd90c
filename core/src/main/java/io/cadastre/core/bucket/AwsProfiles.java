package io.cadastre.core.bucket;

import io.cadastre.core.config.FileText;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The profiles in the AWS credentials and configuration files, read as the AWS command line reads
 * them. The Java SDK's parser refuses indented keys and ignores keys in capitals, so the SDK gets
 * its profiles from {@link #asCredentialsFile}. Immutable.
 */
public final class AwsProfiles {
  /** Names the source of {@link #caBundle} in messages. */
  public static final String CA_BUNDLE = "AWS_CA_BUNDLE or the profile's ca_bundle";

  private static final int MAX_BYTES = 16 << 20;
  private static final Pattern SECTION = Pattern.compile("\\[([^]]*)].*");
  private static final Pattern PROPERTY = Pattern.compile("([^=:]+?)\\s*[=:](.*)");
  private static final Pattern QUOTED_NAME = Pattern.compile("(\\w+ )([\"'])(.*)\\2");
  private static final String PROFILE = "profile ";
  private static final String ENDPOINT = "endpoint_url";

  /** By the section's name in the configuration file. A nested key is {@code parent.key}. */
  private final Map<String, Map<String, String>> sections = new TreeMap<>();

  private final List<String> sources = new ArrayList<>();

  private AwsProfiles() {}

  /**
   * Reads both files. One that is missing or unreadable has no profiles.
   *
   * @throws MetadataException INVALID_ARGUMENT, naming the file and the line, if one is malformed
   */
  public static AwsProfiles read(Path credentials, Path configuration) {
    AwsProfiles profiles = new AwsProfiles();
    profiles.add(configuration, "");
    profiles.add(credentials, PROFILE);
    return profiles;
  }

  private void add(Path file, String sectionPrefix) {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      sources.add(file + (Files.notExists(file) ? " (missing)" : " (not readable)"));
      return;
    }
    sources.add(file.toString());
    try {
      parse(FileText.read(file, MAX_BYTES).lines().toList(), sectionPrefix);
    } catch (IOException e) {
      throw MetadataException.invalid("AWS profiles", IoErrors.text(file, e));
    }
  }

  /** No error quotes a line, which may hold a secret. */
  private void parse(List<String> lines, String sectionPrefix) throws IOException {
    Map<String, String> section = null;
    String parent = null;
    int parentIndent = 0;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("(^|\\s)[#;].*", "");
      int indent = line.length() - line.stripLeading().length();
      Matcher header = SECTION.matcher(line.strip());
      Matcher property = PROPERTY.matcher(line.strip());
      boolean isNested = parent != null && indent > parentIndent;
      if (line.isBlank()) {
        continue;
      } else if (header.matches()) {
        String title = header.group(1).strip().replaceAll("\\s+", " ");
        Matcher quoted = QUOTED_NAME.matcher(title);
        String name =
            sectionPrefix + (quoted.matches() ? quoted.group(1) + quoted.group(3) : title);
        section =
            sections.computeIfAbsent(
                name.equals("default") ? PROFILE + name : name, key -> new HashMap<>());
        parent = null;
      } else if (section == null) {
        throw new IOException("line " + (i + 1) + " comes before the first [profile]");
      } else if (property.matches()) {
        String key = property.group(1).toLowerCase(Locale.ROOT);
        if (isNested && section.get(parent).isEmpty()) {
          section.put(parent + "." + key, property.group(2).strip());
        } else {
          section.put(key, property.group(2).strip());
          parent = key;
          parentIndent = indent;
        }
      } else if (isNested) {
        section.merge(parent, line.strip(), (first, next) -> (first + " " + next).strip());
      } else {
        throw new IOException("line " + (i + 1) + " is neither [profile] nor key = value");
      }
    }
  }

  /**
   * Call it before a client takes AWS for its store, because a mistyped profile names no endpoint.
   *
   * @throws MetadataException INVALID_ARGUMENT if the profile is missing, and is not the default
   */
  public void require(String profile) {
    if (!profile.equals("default") && !sections.containsKey(PROFILE + profile)) {
      throw MetadataException.invalid(
          "AWS profiles", "there is no profile '" + profile + "' in " + this);
    }
  }

  /** A property of a profile; empty if it is missing or blank. */
  public Optional<String> property(String profile, String key) {
    return value(PROFILE + profile, key);
  }

  private Optional<String> value(String section, String key) {
    return Optional.ofNullable(sections.getOrDefault(section, Map.of()).get(key))
        .filter(text -> !text.isEmpty());
  }

  /** The endpoint of S3 that the environment names, or else the profile. */
  public Optional<String> endpoint(String profile, Map<String, String> environment) {
    return endpoint("s3", profile, environment);
  }

  /** As {@link #endpoint(String, Map)}, for STS. */
  public Optional<String> stsEndpoint(String profile, Map<String, String> environment) {
    return endpoint("sts", profile, environment);
  }

  private Optional<String> endpoint(
      String service, String profile, Map<String, String> environment) {
    boolean isIgnored =
        variable(environment, "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
            .or(() -> property(profile, "ignore_configured_endpoint_urls"))
            .filter("true"::equalsIgnoreCase)
            .isPresent();
    return variable(environment, "AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT))
        .or(() -> variable(environment, "AWS_ENDPOINT_URL"))
        .or(() -> ownEndpoint(service, profile))
        .filter(url -> !isIgnored);
  }

  private Optional<String> ownEndpoint(String service, String profile) {
    return property(profile, "services")
        .flatMap(name -> value("services " + name, service + "." + ENDPOINT))
        .or(() -> property(profile, ENDPOINT));
  }

  /** The file of trusted certificates that the environment names, or else the profile. */
  public Optional<Path> caBundle(String profile, Map<String, String> environment) {
    return variable(environment, "AWS_CA_BUNDLE")
        .or(() -> property(profile, "ca_bundle"))
        .map(file -> file.startsWith("~/") ? home(environment) + file.substring(1) : file)
        .map(Path::of);
  }

  private static String home(Map<String, String> environment) {
    return variable(environment, "HOME").orElseGet(() -> System.getProperty("user.home"));
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
  }

  /**
   * A profile's name in {@link #asCredentialsFile}. The SDK ignores names with spaces or accents.
   */
  public static String sdkName(String profile) {
    return URLEncoder.encode(profile, StandardCharsets.UTF_8).replace("*", "%2A");
  }

  /** All profiles in the plainest form, each with its endpoint of S3. It contains secrets. */
  public String asCredentialsFile() {
    StringBuilder text = new StringBuilder();
    for (String section : sections.keySet()) {
      if (section.startsWith(PROFILE)) {
        String profile = section.substring(PROFILE.length());
        Map<String, String> properties = new TreeMap<>(sections.get(section));
        ownEndpoint("s3", profile).ifPresent(url -> properties.put(ENDPOINT, url));
        properties.remove("services");
        properties.computeIfPresent("source_profile", (key, source) -> sdkName(source));
        properties.entrySet().removeIf(it -> it.getKey().contains(".") || it.getValue().isEmpty());
        text.append('[').append(sdkName(profile)).append("]\n");
        properties.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
      }
    }
    return text.toString();
  }

  /** The two files, for messages. */
  @Override
  public String toString() {
    return String.join(" and ", sources);
  }
}
