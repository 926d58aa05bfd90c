package io.cadastre.gateway;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.FileText;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.token.GatewayKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The access keys in a file that may change. One thread reloads it, and any thread may read. */
final class KeyFile {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
  private static final int MAX_BYTES = 8 << 20;

  private final Path file;
  private volatile Map<String, GatewayKey> keys = Map.of();
  private volatile List<String> problems;

  /** Fails with INVALID_ARGUMENT if the file has any problem. */
  KeyFile(Path file) {
    this.file = file;
    problems = read();
    if (!problems.isEmpty()) {
      throw MetadataException.invalid(
          ConfigKeys.GATEWAY_KEYS_FILE.name(), String.join("\n", problems));
    }
  }

  Map<String, GatewayKey> keys() {
    return keys;
  }

  /** Fails if a key that began a request has been removed, or has lost anything that it had. */
  void checkStillValid(GatewayKey used) {
    GatewayKey current = keys.get(used.id());
    if (current == null || !current.secret().equals(used.secret())) {
      throw new S3Error(403, "InvalidAccessKeyId", "The access key was revoked during the request");
    }
    if (!current.user().equals(used.user())
        || !current.groups().equals(used.groups())
        || !current.grants().containsAll(used.grants())) {
      throw S3Error.unavailable(
          "The access key's rights changed during the request; send it again");
    }
  }

  int problems() {
    return problems.size();
  }

  /**
   * Skips wrong lines, so that a typo does not keep a revoked key valid. Keeps the previous keys if
   * the file cannot be read.
   */
  void reload() {
    Map<String, GatewayKey> previous = keys;
    List<String> found = read();
    if (!found.equals(problems)) {
      found.forEach(problem -> LOG.warn("The key file has a problem: {}", problem));
    }
    problems = found;
    if (!keys.equals(previous)) {
      LOG.info("Reloaded the key file, keys={}", keys.size());
    }
  }

  private List<String> read() {
    List<String> found = new ArrayList<>();
    try {
      keys = parse(FileText.read(file, MAX_BYTES).lines().toList(), found);
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
      if (mode.contains(PosixFilePermission.OTHERS_READ)
          || mode.contains(PosixFilePermission.OTHERS_WRITE)) {
        found.add(
            file
                + " is open to other users; run chmod 600 on it, or chmod 640 for a service's group");
      }
    } catch (NoSuchFileException e) {
      found.add(file + " does not exist; create it with `cadastre gateway key --file`");
    } catch (IOException e) {
      found.add(file + " cannot be read: " + IoErrors.text(e));
    }
    return found;
  }

  private Map<String, GatewayKey> parse(List<String> lines, List<String> found) {
    Map<String, GatewayKey> parsed = new HashMap<>();
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      try {
        GatewayKey.parse(lines.get(i))
            .ifPresent(key -> {
              if (!seen.add(key.id())) {
                parsed.remove(key.id());
                throw new IllegalArgumentException(
                    "an earlier line has the same access key; remove one of them");
              }
              parsed.put(key.id(), key);
            });
      } catch (IllegalArgumentException e) {
        found.add(file + ":" + (i + 1) + ": " + e.getMessage());
      }
    }
    return Map.copyOf(parsed);
  }
}
