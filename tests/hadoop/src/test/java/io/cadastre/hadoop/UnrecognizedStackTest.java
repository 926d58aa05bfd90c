package io.cadastre.hadoop;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Copies that fail keep the old file, also where the stack does not show Hadoop's routines. */
@ExtendWith(HadoopMaster.class)
class UnrecognizedStackTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private java.nio.file.Path disk;
  private java.nio.file.Path stored;

  /** The source has a wrong byte after its first buffers, so its checksum fails the read. */
  @BeforeEach
  void damageTheSource() throws IOException {
    stored = HadoopMaster.mountAtItsOwnPath(UUID.randomUUID().toString());
    for (String name : List.of("by-hadoop", "by-client", "by-job", "unchecked")) {
      Files.writeString(stored.resolve(name), "old");
    }
    FileSystem local = FileSystem.getLocal(new Configuration());
    byte[] bytes = new byte[200_000];
    try (var out = local.create(new Path(disk.resolve("damaged").toUri()))) {
      out.write(bytes);
    }
    bytes[bytes.length - 1] = 1;
    Files.write(disk.resolve("damaged"), bytes);
    Files.writeString(disk.resolve("sound"), "new");
  }

  @Test
  void theRulesHoldInAJvmWithoutStackTraces() throws Exception {
    String output = run("-XX:-StackTraceInThrowable", Job.class.getName());

    assertThat(output).doesNotContain("does not recognize");
    assertThat(stored.resolve("by-job")).as(output).hasContent("new");
  }

  @Test
  void aHadoopWithARenamedMethodGetsAWarningAndCannotOverwrite() throws Exception {
    String output = run(RenamedHadoop.class.getName());

    assertThat(output)
        .containsOnlyOnce("WARNING: The client does not recognize org.apache.hadoop.io.IOUtils")
        .contains("set fs.cadastre.copy.check=false");
    assertThat(stored.resolve("by-job")).as(output).hasContent("old");
  }

  private String run(String... start) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("java.home") + "/bin/java");
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Duser.language=en", "-cp", CLASS_PATH));
    command.addAll(List.of(start));
    command.addAll(List.of(HadoopMaster.httpAddress(), disk.toString(), stored.toString()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("HADOOP_USER_NAME", "admin");
    Process job = builder.start();
    String output = new String(job.getInputStream().readAllBytes(), ISO_8859_1);

    assertThat(job.waitFor()).as(output).isZero();
    assertThat(List.of("by-hadoop", "by-client"))
        .allSatisfy(name -> assertThat(stored.resolve(name).toFile().length()).isEqualTo(3));
    assertThat(stored.resolve("unchecked")).hasContent("new");
    assertThat(stored.toFile().list())
        .containsExactlyInAnyOrder("by-hadoop", "by-client", "by-job", "unchecked", "added");
    return output;
  }

  /** Overwrites two files with the damaged source, and writes three with the sound one. */
  public static final class Job {
    private Job() {}

    private interface Copy {
      void run() throws IOException;
    }

    public static void main(String[] arguments) throws IOException {
      Configuration configuration = new Configuration();
      configuration.set("fs.cadastre.masters", arguments[0]);
      FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), configuration);
      FileSystem local = FileSystem.getLocal(configuration);
      Path damaged = new Path(arguments[1], "damaged");
      Path sound = new Path(arguments[1], "sound");
      Path out = new Path(arguments[2]);
      byte[] bytes = Files.readAllBytes(java.nio.file.Path.of(damaged.toString()));
      java.nio.file.Path checksum = java.nio.file.Path.of(arguments[1], ".damaged.crc");
      byte[] sums = Files.readAllBytes(checksum);

      report(() -> files.copyFromLocalFile(damaged, new Path(out, "by-client")));
      // Hadoop may move a file with a wrong checksum away.
      Files.write(java.nio.file.Path.of(damaged.toString()), bytes);
      Files.write(checksum, sums);
      report(() -> copy(local, damaged, files, new Path(out, "by-hadoop")));
      report(() -> copy(local, sound, files, new Path(out, "by-job")));
      copy(local, sound, files, new Path(out, "added"));
      files.copyFromLocalFile(sound, new Path(out, "added"));
      configuration.setBoolean("fs.cadastre.copy.check", false);
      FileSystem unchecked = FileSystem.newInstance(files.getUri(), configuration);
      copy(local, sound, unchecked, new Path(out, "unchecked"));
    }

    private static void copy(FileSystem from, Path source, FileSystem to, Path target)
        throws IOException {
      FileUtil.copy(from, source, to, target, false, to.getConf());
    }

    private static void report(Copy copy) {
      try {
        copy.run();
      } catch (IOException e) {
        System.out.println(e);
      }
    }
  }

  /** Runs the job in a Hadoop that has another name for the method that closes after a failure. */
  public static final class RenamedHadoop extends URLClassLoader {
    private RenamedHadoop() throws IOException {
      super(new URL[0], ClassLoader.getPlatformClassLoader());
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        addURL(new File(entry).toURI().toURL());
      }
    }

    public static void main(String[] arguments) throws Exception {
      ClassLoader renamed = new RenamedHadoop();
      Thread.currentThread().setContextClassLoader(renamed);
      renamed
          .loadClass(Job.class.getName())
          .getMethod("main", String[].class)
          .invoke(null, (Object) arguments);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      String file = name.replace('.', '/') + ".class";
      if (!name.startsWith("org.apache.hadoop.") || findResource(file) == null) {
        return super.findClass(name);
      }
      try (InputStream in = getResourceAsStream(file)) {
        // A name of the same length keeps the class file valid.
        byte[] bytes =
            new String(in.readAllBytes(), ISO_8859_1)
                .replace("cleanupWithLogger", "closeAllAndLogAll")
                .getBytes(ISO_8859_1);
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
