package io.cadastre.hadoop;

import io.cadastre.hadoop.commit.Job;
import io.cadastre.hadoop.commit.JobDirectory.State;
import io.cadastre.hadoop.namespace.Entry;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configured;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.util.Tool;
import org.apache.hadoop.util.ToolRunner;

/**
 * The command that lists the unfinished jobs of the {@link CadastreCommitter}, and aborts the
 * uploads of those whose driver has died. It needs an engine's settings and credentials.
 *
 * <p>It refuses a job that has used another {@code fs.s3a.endpoint}, and deletes no file.
 */
public final class PendingJobs extends Configured implements Tool {
  private static final int FAILED = 1;
  private static final int WRONG_USAGE = 2;

  private static final String USAGE =
      "Usage: PendingJobs [-D KEY=VALUE]... [-fs cadastre://CLUSTER/] COMMAND\n"
          + "  list                    the jobs that are running or have died\n"
          + "  abort JOB...            abort these jobs; a running one fails\n"
          + "  abort --idle DURATION   abort the jobs that have started no upload for this long, such as 2d";

  private final PrintStream out;

  public PendingJobs() {
    this(System.out);
  }

  /** Prints to this stream. */
  public PendingJobs(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] arguments) throws Exception {
    System.exit(ToolRunner.run(new PendingJobs(), arguments));
  }

  @Override
  public int run(String[] arguments) {
    String line = String.join(" ", arguments);
    try {
      if (line.equals("list")) {
        return list();
      } else if (line.matches("abort --idle[ =][0-9]+ ?[smhd]")) {
        String duration = line.substring("abort --idle ".length()).replace(" ", "");
        return abortIdle(
            getConf().getTimeDurationHelper("--idle", duration, TimeUnit.MILLISECONDS));
      } else if (line.matches("abort( [^- ][^ ]*)+")) {
        return abort(new TreeSet<>(Arrays.asList(arguments).subList(1, arguments.length)));
      }
    } catch (IOException e) {
      System.err.println("PendingJobs: " + e.getMessage());
      return FAILED;
    }
    System.err.println(USAGE);
    return WRONG_USAGE;
  }

  private List<Job> jobs() throws IOException {
    URI chosen = FileSystem.getDefaultUri(getConf());
    URI cluster = "cadastre".equals(chosen.getScheme()) ? chosen : URI.create("cadastre:///");
    return ((CadastreFileSystem) FileSystem.get(cluster, getConf())).unfinishedJobs(getConf());
  }

  private int list() throws IOException {
    out.println("JOB\tSTATE\tUSER\tLAST ACTIVE\tOUTPUT");
    for (Job job : jobs()) {
      Optional<Entry> status = job.status();
      if (status.isPresent()) {
        out.println(
            String.join(
                "\t",
                job.directory().name(),
                job.directory().state().name().toLowerCase(Locale.ROOT),
                status.get().owner(),
                Instant.ofEpochMilli(status.get().modifiedMillis())
                    .truncatedTo(ChronoUnit.SECONDS)
                    .toString(),
                job.output()));
      }
    }
    return 0;
  }

  private int abortIdle(long millis) throws IOException {
    long latest = System.currentTimeMillis() - millis;
    int status = 0;
    for (Job job : jobs()) {
      if (job.status().filter(entry -> entry.modifiedMillis() <= latest).isPresent()) {
        status |= abort(job);
      }
    }
    return status;
  }

  private int abort(Set<String> names) throws IOException {
    int status = 0;
    for (Job job : jobs()) {
      if (names.remove(job.directory().name())) {
        status |= abort(job);
      }
    }
    names.forEach(
        name -> System.err.println("PendingJobs: no unfinished job has the name " + name));
    return names.isEmpty() ? status : FAILED;
  }

  /** A job that fails does not stop the others. */
  private int abort(Job job) {
    String name = job.directory().name();
    try {
      job.checkEndpoint();
      out.println(name + ": aborted; it had started " + job.abort() + " uploads");
      if (job.directory().state() == State.COMMITTING) {
        out.println(
            name
                + ": its commit had begun, so "
                + job.output()
                + " may have some or all of its files");
      }
      return 0;
    } catch (IOException e) {
      System.err.println("PendingJobs: cannot abort " + name + ": " + e.getMessage());
      return FAILED;
    }
  }
}
