package io.cadastre.engines;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Reads and changes the stores without Cadastre, as another program would. */
final class BareStores {
  /** s3a uploads a larger file in parts. S3 allows no smaller part. */
  static final int PART_BYTES = 5 << 20;

  /** Version 1 of the AWS SDK expects MD5 digests as ETags, which the demanding buckets lack. */
  static final List<String> SDK_1_OPTIONS =
      List.of(
          "-Dcom.amazonaws.services.s3.disablePutObjectMD5Validation=true",
          "-Dcom.amazonaws.services.s3.disableGetObjectMD5Validation=true");

  /** Differs from the bucket's default key, so that a rename can lose it. */
  private static final String KMS_KEY = "arn:aws:kms:us-east-1:111122223333:key/engines";

  private static final Configuration CONFIGURATION = new Configuration();

  static {
    settings().forEach(CONFIGURATION::set);
  }

  private BareStores() {}

  /** The Hadoop settings that the test's stores need, with or without Cadastre. */
  static Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>();
    settings.put("dfs.replication", "1");
    // Otherwise each close waits 0.4 s for the data node's report. The delay doubles: 16 s in all.
    settings.put("dfs.client.block.write.locateFollowingBlock.initial.delay.ms", "2");
    settings.put("dfs.client.block.write.locateFollowingBlock.retries", "13");
    settings.put("hadoop.tmp.dir", System.getProperty("java.io.tmpdir"));
    String endpoint = System.getenv("AWS_ENDPOINT_URL");
    if (endpoint != null) {
      settings.put("fs.s3a.endpoint", endpoint);
      settings.put("fs.s3a.endpoint.region", System.getenv("AWS_REGION"));
      settings.put("fs.s3a.path.style.access", "true");
      settings.put("fs.s3a.access.key", System.getenv("AWS_ACCESS_KEY_ID"));
      settings.put("fs.s3a.secret.key", System.getenv("AWS_SECRET_ACCESS_KEY"));
      settings.put("fs.s3a.multipart.size", String.valueOf(PART_BYTES));
    }
    // scripts/lib/test-engines describes the variable.
    for (String line : System.getenv("TEST_BUCKETS").lines().toList()) {
      String[] fields = line.split(" ");
      String prefix = "fs.s3a.bucket." + fields[0];
      settings.put(prefix + ".endpoint", fields[1]);
      if (fields.length > 2) {
        settings.put(prefix + ".encryption.algorithm", "SSE-KMS");
        settings.put(prefix + ".encryption.key", KMS_KEY);
      }
    }
    // scripts/lib/test-engines describes this variable too.
    for (String line : System.getenv().getOrDefault("TEST_ABFS", "").lines().toList()) {
      settings.put(line.split("=", 2)[0], line.split("=", 2)[1]);
    }
    return settings;
  }

  /**
   * Adds the stores' settings, and writes the result for a server with version 1 of the AWS SDK.
   */
  static void writeSite(Configuration site, java.nio.file.Path file) throws IOException {
    settings().forEach(site::setIfUnset);
    // That version refuses SSE-KMS without TLS, which the test buckets lack.
    for (String name : site.getValByRegex("\\.encryption\\.key$").keySet()) {
      site.unset(name);
      site.set(name.replace(".key", ".algorithm"), "AES256");
    }
    Files.createDirectories(file.getParent());
    try (OutputStream out = Files.newOutputStream(file)) {
      site.writeXml(out);
    }
  }

  static long size(String url) throws IOException {
    return fileSystem(url).getFileStatus(new Path(url)).getLen();
  }

  /** The KMS key of a file, or "none". */
  static String kmsKey(String url) throws IOException {
    String attribute = "header.x-amz-server-side-encryption-aws-kms-key-id";
    byte[] key = url.startsWith("s3a:") ? fileSystem(url).getXAttr(new Path(url), attribute) : null;
    return key == null ? "none" : new String(key, StandardCharsets.UTF_8);
  }

  static void write(String url, String text) throws IOException {
    try (OutputStream out = fileSystem(url).create(new Path(url))) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  static void delete(String url) throws IOException {
    if (!fileSystem(url).delete(new Path(url), false)) {
      throw new IOException("Could not delete " + url);
    }
  }

  static boolean exists(String url) throws IOException {
    return fileSystem(url).exists(new Path(url));
  }

  /** The sorted names in a directory. A directory's name ends with a slash. */
  static List<String> names(String url) throws IOException {
    List<String> names = new ArrayList<>();
    for (FileStatus child : fileSystem(url).listStatus(new Path(url))) {
      names.add(child.getPath().getName() + (child.isDirectory() ? "/" : ""));
    }
    names.sort(null);
    return names;
  }

  /** Every directory and file below a directory, each file with its text. */
  static List<String> tree(String url) throws IOException {
    List<String> tree = new ArrayList<>();
    for (String name : names(url)) {
      String child = url + "/" + name;
      if (name.endsWith("/")) {
        tree.add(name);
        tree(child).forEach(entry -> tree.add(name + entry));
      } else {
        try (InputStream in = fileSystem(child).open(new Path(child))) {
          tree.add(name + "=" + new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    }
    return tree;
  }

  private static FileSystem fileSystem(String url) throws IOException {
    return new Path(url).getFileSystem(CONFIGURATION);
  }
}
