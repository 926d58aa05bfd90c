package io.cadastre.engines.planning;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.io.IOUtils;

/**
 * A client of {@code bench/planning.py}, which describes its input and output. The arguments are
 * the lake's URI, and the address of the master or the bucket.
 */
class HadoopPlanning {
  private static final String SCOPE = "scope";

  public static void main(String[] arguments) throws Exception {
    Map<String, FileSystem> byFreshness = new HashMap<>();
    ExecutorService callers = null;
    BufferedReader plans = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try {
      System.out.println("ready");
      for (String line = plans.readLine(); line != null; line = plans.readLine()) {
        String[] words = line.split(" ");
        if (callers == null) {
          callers = Executors.newFixedThreadPool(Integer.parseInt(words[3]));
        }
        if (words[2].equals(SCOPE) || !byFreshness.containsKey(words[2])) {
          Configuration configuration = configuration(arguments[1], words[2]);
          IOUtils.closeStream(
              byFreshness.put(
                  words[2], FileSystem.newInstance(URI.create(arguments[0]), configuration)));
        }
        Path table = new Path(arguments[0], words[1]);
        System.out.println(plan(byFreshness.get(words[2]), words[0], table, callers));
      }
    } finally {
      if (callers != null) {
        callers.shutdownNow();
      }
    }
  }

  private static Configuration configuration(String address, String freshness) {
    Configuration configuration = new Configuration();
    configuration.set("fs.cadastre.masters", address);
    if (freshness.equals(SCOPE)) {
      configuration.set("fs.cadastre.scope", UUID.randomUUID().toString());
      configuration.setBoolean("fs.cadastre.impl.disable.cache", true);
    } else {
      configuration.set("fs.cadastre.sync.interval", freshness + "ms");
    }
    configuration.set("fs.s3a.endpoint", "http://" + address);
    configuration.set("fs.s3a.endpoint.region", "us-east-1");
    configuration.set("fs.s3a.path.style.access", "true");
    configuration.set("fs.s3a.connection.ssl.enabled", "false");
    configuration.set("fs.s3a.access.key", "GK" + "0".repeat(24));
    configuration.set("fs.s3a.secret.key", "1".repeat(64));
    return configuration;
  }

  private static long plan(FileSystem files, String call, Path table, ExecutorService callers)
      throws Exception {
    if (call.equals("table")) {
      return listFiles(files, table);
    }
    List<Callable<Long>> listings = new ArrayList<>();
    for (FileStatus partition : files.listStatus(table)) {
      listings.add(
          call.equals("partitions")
              ? () -> (long) files.listStatus(partition.getPath()).length
              : () -> listFiles(files, partition.getPath()));
    }
    long count = 0;
    for (Future<Long> listed : callers.invokeAll(listings)) {
      count += listed.get();
    }
    return count;
  }

  private static long listFiles(FileSystem files, Path directory) throws IOException {
    long count = 0;
    RemoteIterator<LocatedFileStatus> listing = files.listFiles(directory, true);
    while (listing.hasNext()) {
      count += listing.next().isFile() ? 1 : 0;
    }
    return count;
  }
}
