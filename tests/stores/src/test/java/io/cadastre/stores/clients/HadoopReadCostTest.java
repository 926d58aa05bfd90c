package io.cadastre.stores.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.stores.committer.Lake;
import io.cadastre.ufs.s3.MemoryBucket;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.functional.FutureIO;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls of engines' reading jobs cost an ordinary user no more requests than on s3a. */
class HadoopReadCostTest {
  private static final int PARTITIONS = 20;
  private static final int FILES_PER_PARTITION = 2;
  private static final String LAZY = "fs.cadastre.open.lazy";
  private static final String NO_CACHE = "fs.cadastre.impl.disable.cache";
  private static final String SCOPE = "fs.cadastre.scope";

  private static final List<MemoryBucket.Request> REQUESTS = new CopyOnWriteArrayList<>();
  private static Lake lake;

  private final String table = UUID.randomUUID().toString();

  /** The calls that an engine makes. A job returns what it has read. */
  enum Job {
    /** Spark looks each Parquet file up, and opens it with that status. */
    SPARK_PARQUET {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        files.exists(new Path(table, "_spark_metadata"));
        for (LocatedFileStatus listed : RemoteIterators.toList(files.listFiles(table, true))) {
          read.add(withStatus(files, files.getFileStatus(listed.getPath())));
        }
      }
    },
    SPARK_TEXT {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        for (LocatedFileStatus listed : RemoteIterators.toList(files.listFiles(table, true))) {
          read.add(text(FutureIO.awaitFuture(files.openFile(listed.getPath()).build())));
        }
      }
    },
    LISTED_STATUSES {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        for (LocatedFileStatus listed : RemoteIterators.toList(files.listFiles(table, true))) {
          read.add(withStatus(files, listed));
        }
      }
    },
    /** A metastore names the partitions of a selective query. */
    SELECTIVE {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        for (int day = 0; day < PARTITIONS; day += 2) {
          for (FileStatus file : files.listStatus(new Path(table, "day=" + day))) {
            read.add(text(files.open(file.getPath())));
          }
        }
      }
    },
    /** The same calls, for which the client has {@code fs.cadastre.open.lazy}. */
    TRINO {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        SELECTIVE.run(files, table, read);
      }
    },
    /** The log of Delta or Iceberg names the files, so nothing has listed them. */
    NAMED_BY_A_LOG {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        for (int day = 0; day < PARTITIONS; day++) {
          read.add(text(files.open(new Path(table, "day=" + day + "/0"))));
          read.add(withStatus(files, files.getFileStatus(new Path(table, "day=" + day + "/1"))));
        }
      }
    },
    MSCK {
      @Override
      void run(FileSystem files, Path table, List<String> read) throws IOException {
        for (FileStatus partition : files.listStatus(table)) {
          read.add(partition.getPath().getName() + files.listStatus(partition.getPath()).length);
        }
      }
    };

    abstract void run(FileSystem files, Path table, List<String> read) throws IOException;
  }

  private record Cost(List<String> read, int requests, long ofMaster) {}

  @BeforeAll
  static void start(@TempDir java.nio.file.Path directory) {
    lake = new Lake(directory);
    lake.s3.between((request, store) -> {
      REQUESTS.add(request);
      return store.get();
    });
  }

  @AfterAll
  static void stop() throws IOException {
    lake.close();
  }

  @BeforeEach
  void fill() {
    for (int i = 0; i < PARTITIONS * FILES_PER_PARTITION; i++) {
      lake.bucket.write(table + "/day=" + i % PARTITIONS + "/" + i / PARTITIONS, "rows " + i);
    }
  }

  private static String withStatus(FileSystem files, FileStatus status) throws IOException {
    return text(
        FutureIO.awaitFuture(files.openFile(status.getPath()).withFileStatus(status).build()));
  }

  private static String text(FSDataInputStream opened) throws IOException {
    try (opened) {
      return new String(opened.readAllBytes(), UTF_8);
    }
  }

  private static FileSystem files(String root, String interval, boolean lazy) throws Exception {
    Configuration settings = new Configuration(lake.configuration);
    settings.setBoolean(LAZY, lazy);
    if (!interval.isEmpty()) {
      settings.set("fs.cadastre.sync.interval", interval);
    }
    return FileSystem.newInstance(URI.create(root), settings, "engine");
  }

  private Cost cost(Job job, String root, String interval) throws Exception {
    try (FileSystem files = files(root, interval, job == Job.TRINO)) {
      List<String> read = new ArrayList<>();
      REQUESTS.clear();
      job.run(files, new Path(root + table), read);
      long ofMaster = REQUESTS.stream().filter(MemoryBucket.Request::isFromMaster).count();
      return new Cost(read, REQUESTS.size(), ofMaster);
    }
  }

  @ParameterizedTest
  @EnumSource
  void anExactJobSendsNoMoreThanS3a(Job job) throws Exception {
    for (String state : List.of("unloaded", "loaded", "rewritten")) {
      if (state.equals("rewritten")) {
        lake.bucket.contents(table).forEach((key, old) -> lake.bucket.write(key, old + " more"));
      }
      Cost bare = cost(job, "s3a://bucket/", "");
      Cost ours = cost(job, "cadastre:///m/", "");

      System.out.printf("FIGURE %s, %s: %d, s3a %d%n", job, state, ours.requests, bare.requests);
      assertThat(ours.read).as(state).isNotEmpty().isEqualTo(bare.read);
      assertThat(ours.requests).as(state).isLessThanOrEqualTo(bare.requests * 11 / 10 + 5);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aJobInAScopeShowsTheRewrittenTableAndRepeatsNoLookup(Job job) throws Exception {
    cost(job, "cadastre:///m/", "");
    lake.bucket.contents(table).forEach((key, old) -> lake.bucket.write(key, old + " more"));
    lake.bucket.write(table + "/day=0/new", "new rows");
    Cost bare = cost(job, "s3a://bucket/", "");
    lake.configuration.set(SCOPE, table);
    lake.configuration.setBoolean(NO_CACHE, true);
    try {
      Cost first = cost(job, "cadastre:///m/", "");
      Cost repeated = cost(job, "cadastre:///m/", "");

      assertThat(first.read).isEqualTo(bare.read);
      assertThat(first.requests).isLessThanOrEqualTo(bare.requests * 11 / 10 + 5);
      assertThat(repeated.read).isEqualTo(bare.read);
      // The log of Spark's file sink stays exact.
      assertThat(repeated.ofMaster).isEqualTo(job == Job.SPARK_PARQUET ? 1 : 0);
    } finally {
      lake.configuration.unset(SCOPE);
      lake.configuration.unset(NO_CACHE);
    }
  }

  @Test
  void aFileSystemThatLaterJobsWouldShareRefusesAScope() {
    Configuration job = new Configuration(lake.configuration);
    job.set(SCOPE, table);

    assertThatThrownBy(() -> FileSystem.get(URI.create("cadastre:///"), job).close())
        .hasMessageContaining(NO_CACHE + "=true");
  }

  @ParameterizedTest
  @EnumSource
  void aCachedJobSendsOnlyTheRequestsOfItsReads(Job job) throws Exception {
    Cost bare = cost(job, "s3a://bucket/", "");
    cost(job, "cadastre:///m/", "-1");

    Cost ours = cost(job, "cadastre:///m/", "-1");

    assertThat(ours.read).isEqualTo(bare.read);
    assertThat(ours.ofMaster).isEqualTo(job == Job.SPARK_PARQUET ? 1 : 0);
    int files = ours.read.size();
    // The first file that a client opens always has a HEAD.
    assertThat(ours.requests - ours.ofMaster)
        .isEqualTo(
            switch (job) {
              case SPARK_PARQUET, LISTED_STATUSES, TRINO -> files + 1;
              case SPARK_TEXT, SELECTIVE -> 2 * files;
              case NAMED_BY_A_LOG -> files * 3 / 2;
              case MSCK -> 0;
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anExactOpenShowsWhatAnotherProgramHasDoneToAKnownObject(boolean lazy) throws Exception {
    String key = table + "/day=0/0";
    Path file = new Path("/m/" + key);
    try (FileSystem files = files("cadastre:///", "", lazy)) {
      for (String contents : List.of("first", "other", "much longer", "", "s")) {
        files.listStatus(file.getParent());
        lake.bucket.write(key, contents);
        assertThat(text(files.open(file))).isEqualTo(contents);
      }
      files.listStatus(file.getParent());
      lake.bucket.remove(key);
      assertThatThrownBy(() -> text(files.open(file))).isInstanceOf(FileNotFoundException.class);
    }
  }
}
