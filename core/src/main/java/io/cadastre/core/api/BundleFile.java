package io.cadastre.core.api;

import io.cadastre.core.api.proto.Report;
import io.cadastre.core.error.MetadataException;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The files that a master produces for a debug bundle, in the order in which they are collected.
 */
public enum BundleFile {
  THREADS("threads.txt"),
  PROCESS("process.txt"),
  REPORT("report.txt"),
  MEMBERS("members.json"),
  METRICS("metrics.txt"),
  SERVER_LOG("server.log"),
  AUDIT_LOG("audit.log");

  /** The most that may be requested of one log. */
  public static final long MAX_LOG_BYTES = 1L << 30;

  private final String fileName;

  BundleFile(String fileName) {
    this.fileName = fileName;
  }

  /** Its name in requests and in the archive. */
  public String fileName() {
    return fileName;
  }

  public boolean isLog() {
    return this == SERVER_LOG || this == AUDIT_LOG;
  }

  /**
   * @throws MetadataException INVALID_ARGUMENT if no file has this name
   */
  public static BundleFile named(String name) {
    for (BundleFile file : values()) {
      if (file.fileName.equals(name)) {
        return file;
      }
    }
    throw MetadataException.invalid(
        "name", "expected one of " + Arrays.stream(values()).map(BundleFile::fileName).toList());
  }

  /** The contents of {@link #REPORT}. */
  public static String text(Report report) {
    return report.getLinesList().stream()
        .map(line -> "[" + line.getSection() + "] " + line.getKey() + ": " + line.getValue() + "\n")
        .collect(Collectors.joining());
  }
}
