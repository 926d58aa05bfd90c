package io.cadastre.cli.base;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Served;
import io.cadastre.core.json.Json;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a command says: results on standard output (buffered, UTF-8), everything else on standard
 * error. Unlike a PrintStream it notices when a result could not be written: a reader that has gone
 * is {@link OutputClosed}, a full disk is a failure. Used by one thread at a time, except {@link
 * #progress}, which only touches standard error.
 */
public final class Output {
  private static final int BUFFER_CHARS = 64 * 1024;
  private static final long LINE_PERIOD_NANOS = 1_000_000_000L;
  private static final Pattern BETWEEN_BREAKS = Pattern.compile("[^\\t\\n]+");
  private static final String NO_WRAP = "\u001b[?7l";
  private static final String WRAP = "\u001b[?7h";

  private final OutputStream raw;
  private final Writer out;
  private final PrintWriter err;
  private final boolean outTerminal;
  private final boolean errTerminal;
  private final Set<String> warned = new HashSet<>();
  private boolean jsonWarnings;
  private boolean incomplete;
  private boolean progressShown;
  private boolean lineShown;
  private long lineNanos;

  /** With standard output led to a file or another program. */
  public Output(OutputStream out, OutputStream err, boolean errTerminal) {
    this(out, err, false, errTerminal);
  }

  public Output(OutputStream out, OutputStream err, boolean outTerminal, boolean errTerminal) {
    this.raw = out;
    this.out =
        new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), BUFFER_CHARS);
    this.err = new PrintWriter(new OutputStreamWriter(err, StandardCharsets.UTF_8), true);
    this.outTerminal = outTerminal;
    this.errTerminal = errTerminal;
  }

  /** On the process's own streams, whatever System.out has been set to. */
  public static Output ofProcess(boolean outTerminal, boolean errTerminal) {
    return new Output(
        new FileOutputStream(FileDescriptor.out),
        new FileOutputStream(FileDescriptor.err),
        outTerminal,
        errTerminal);
  }

  /**
   * A path or name that others have given, as part of the result: exact for a program that reads
   * it, without characters that steer a terminal on one.
   */
  public String name(String text) {
    return outTerminal ? ListingFormat.printable(text) : text;
  }

  /** Replaces what could steer a terminal or disguise a name, but keeps the layout. */
  private static String forTerminal(String text) {
    return BETWEEN_BREAKS
        .matcher(text)
        .replaceAll(part -> Matcher.quoteReplacement(ListingFormat.printable(part.group())));
  }

  /** Whether standard output is a terminal. */
  public boolean isTerminal() {
    return outTerminal;
  }

  /** Replaces what the terminal shows with these lines, which it cuts at its right edge. */
  public void screen(List<String> lines) {
    text("\u001b[H" + NO_WRAP);
    lines.forEach(line -> text("\u001b[K" + forTerminal(line) + "\n"));
    text(WRAP + "\u001b[J");
  }

  /** A line of the result. */
  public void line(String text) {
    try {
      out.write(outTerminal ? forTerminal(text) : text);
      out.write('\n');
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Text of the result as it is, with its own line ends. */
  public void text(String text) {
    try {
      out.write(text);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /**
   * Bytes of the result as they are.
   *
   * @return how many
   * @throws IOException if they could not be read
   */
  public long bytes(InputStream from) throws IOException {
    return bytes(from, Long.MAX_VALUE);
  }

  /** The same for this many at most. */
  public long bytes(InputStream from, long most) throws IOException {
    flush();
    byte[] part = new byte[BUFFER_CHARS];
    long bytes = 0;
    while (bytes < most) {
      int read = from.read(part, 0, (int) Math.min(part.length, most - bytes));
      if (read < 0) {
        break;
      }
      try {
        raw.write(part, 0, read);
      } catch (IOException e) {
        throw failed(e);
      }
      bytes += read;
    }
    return bytes;
  }

  /** A JSON object on a line of its own. */
  public void json(Json object) {
    line(object.toString());
  }

  /**
   * Hands everything over to the system; call it at the end and between the pages of a long result.
   */
  public void flush() {
    try {
      out.flush();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** The last flush of a command. A closed pipe must not replace its exit code with 0. */
  public void flushUnlessClosed() {
    try {
      flush();
    } catch (OutputClosed e) {
      // The reader wants no more output.
    }
  }

  /** A remark for people, on standard error. */
  public synchronized void note(String text) {
    clearProgress();
    err.println(errTerminal ? forTerminal(text) : text);
  }

  /**
   * Warns on standard error about input that is accepted but probably not what was meant. A command
   * may read its settings several times, so each text is printed only once.
   */
  public synchronized void warn(String text) {
    if (warned.add(text)) {
      warnEachTime(text);
    }
  }

  /** Warns without remembering the text, for warnings whose number grows with the namespace. */
  public synchronized void warnEachTime(String text) {
    note(jsonWarnings ? Json.object().put("warning", text).toString() : "Warning: " + text);
  }

  /** Reports the entries of a store that a read has left out. The command then exits with 7. */
  public synchronized void reportSkipped(Served served) {
    if (served.skippedEntries() > 0) {
      incomplete = true;
      warn("this result is incomplete: " + ListingFormat.printable(served.staleReason()));
    }
  }

  synchronized boolean isIncomplete() {
    return incomplete;
  }

  /** A remark that is printed only the first time. */
  synchronized void noteOnce(String text) {
    if (warned.add(text)) {
      note(text);
    }
  }

  /** Selects the format of warnings, once the options are parsed. */
  synchronized void warnInJson(boolean json) {
    jsonWarnings = json;
  }

  /**
   * Shows a line that the next one replaces; nothing if standard error is no terminal. The terminal
   * cuts it at its edge: a line that went on below could not be replaced.
   */
  public synchronized void progress(String text) {
    if (errTerminal) {
      err.print("\r\u001b[K" + NO_WRAP + text + WRAP);
      err.flush();
      progressShown = true;
    }
  }

  /** As above; if standard error is no terminal, a line of its own, one a second at most. */
  public synchronized void progressAnywhere(String text) {
    long now = System.nanoTime();
    if (errTerminal) {
      progress(text);
    } else if (!lineShown || now - lineNanos >= LINE_PERIOD_NANOS) {
      lineShown = true;
      lineNanos = now;
      err.println(text);
    }
  }

  /** Removes the progress line. */
  public synchronized void clearProgress() {
    if (progressShown) {
      err.print("\r\u001b[K");
      err.flush();
      progressShown = false;
    }
  }

  /** Asks on standard error, without a line end. */
  synchronized void prompt(String text) {
    clearProgress();
    err.print(text);
    err.flush();
  }

  /** For a stack trace, with `--verbose`. */
  public synchronized PrintWriter errors() {
    clearProgress();
    return err;
  }

  private static RuntimeException failed(IOException e) {
    String message = String.valueOf(e.getMessage());
    if (message.toLowerCase(Locale.ROOT).contains("broken pipe") || standardOutputIsPipe()) {
      return new OutputClosed();
    }
    return CliFailure.local("Cannot write the output: " + message, e);
  }

  /** The system's words for a broken pipe depend on the user's language; the kind of file not. */
  private static boolean standardOutputIsPipe() {
    try {
      String target = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
      return target.startsWith("pipe:") || target.startsWith("socket:");
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
