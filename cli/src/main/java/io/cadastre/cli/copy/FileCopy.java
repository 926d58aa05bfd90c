package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.base.PathKind;
import io.cadastre.cli.format.SizeText;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.StoreFiles;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.PendingFile;
import io.cadastre.core.file.Unfinished;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Writes the bytes of one source to a local file, or to a file of the namespace. A partial copy is
 * removed, also after Ctrl-C or SIGTERM. Each method returns the number of bytes.
 */
public final class FileCopy {
  private static final int STEP_BYTES = 1 << 20;
  private static final ReadOptions SYNCED = ReadOptions.DEFAULT.withSyncIntervalMillis(0);

  /** How long a command that is terminated waits for a master. */
  private static final Duration FORGET_TIMEOUT = Duration.ofSeconds(5);

  /** After these failures, a change may have taken effect, or may still. */
  private static final Set<ExitCodes> IN_DOUBT =
      EnumSet.of(ExitCodes.UNKNOWN, ExitCodes.PARTIAL, ExitCodes.INTERNAL);

  private final Output output;
  private final String source;
  private final FileChannel from;

  /**
   * @param source as the user has named it
   */
  public FileCopy(Output output, String source, FileChannel from) {
    this.output = output;
    this.source = source;
    this.from = from;
  }

  long toThisMachine(Path target, boolean replace) {
    try (PendingFile file =
        replace
            ? PendingFile.beside(target, output::warnEachTime)
            : PendingFile.beside(target, output::warnEachTime, PendingFile.Option.EXCLUSIVE)) {
      long bytes = copyTo(file);
      file.publish();
      return bytes;
    } catch (IOException e) {
      throw failure(target, e);
    }
  }

  /**
   * A new file is written in place, while its entry is incomplete. A replacement is written under a
   * temporary name, and the master renames it.
   */
  public long toNamespace(
      MetadataClient client, NamespacePath target, boolean replace, boolean parents) {
    NamespacePath path = replace ? target.parent().child(PendingFile.temporaryName()) : target;
    try (Unfinished begun = new Unfinished()) {
      Done created = claim(client, path, parents);
      Draft draft = new Draft(client, path, created.getInodeId(), target);
      begun.add(draft::forget);
      Path stored = StoreFiles.at(target.toString(), created.getStoreUri());
      long bytes;
      try (PendingFile file =
          PendingFile.at(stored, stored.resolveSibling(target.name()), output::warnEachTime)) {
        // The file must go before its entry, or a sync could load it as a complete file.
        begun.add(file::discard);
        draft.noteOpened();
        bytes = copyTo(file);
        draft.syncTarget();
        file.seal();
        begun.keep();
        file.keep();
      }
      draft.publish();
      return bytes;
    } catch (IOException e) {
      throw failure(target, e);
    }
  }

  /** Another program may have deleted the file that has this name in the namespace. */
  private static Done claim(MetadataClient client, NamespacePath path, boolean parents) {
    try {
      return create(client, path, parents);
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.ALREADY_EXISTS
          || PathKind.at(client.withReadOptions(SYNCED), path).isPresent()) {
        throw e;
      }
      return create(client, path, parents);
    }
  }

  private static Done create(MetadataClient client, NamespacePath path, boolean parents) {
    try {
      return client.createFile(path.toString(), FileOptions.DEFAULT.withParents(parents)).value();
    } catch (MetadataException e) {
      throw IN_DOUBT.contains(ExitCodes.of(e.code()))
          ? e.with("hint", "nothing was copied; " + path + " may remain as an incomplete file")
          : e;
    }
  }

  private CliFailure failure(Object target, IOException e) {
    return CliFailure.ofFile("Cannot copy " + source + " to " + target, e);
  }

  /** Reads to the end, because a pipe has no size, and a file in /proc reports 0. */
  private long copyTo(PendingFile file) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(STEP_BYTES);
    String size = from.size() > 0 ? " of " + SizeText.human(from.size()) : "";
    long done = 0;
    try {
      while (from.read(buffer) >= 0) {
        buffer.flip();
        while (buffer.hasRemaining()) {
          done += file.channel().write(buffer);
        }
        buffer.clear();
        output.progress(SizeText.human(done) + size);
      }
    } finally {
      output.clearProgress();
    }
    return done;
  }

  /** The incomplete entry of a copy, which is at its target or will replace it. */
  private final class Draft {
    private final MetadataClient client;
    private final NamespacePath path;
    private final long id;
    private final NamespacePath target;
    private volatile boolean complete;

    Draft(MetadataClient client, NamespacePath path, long id, NamespacePath target) {
      this.client = client;
      this.path = path;
      this.id = id;
      this.target = target;
    }

    private boolean replaces() {
      return !path.equals(target);
    }

    void noteOpened() {
      try {
        if (!replaces()) {
          client.noteOpened(path.toString(), id);
        }
      } catch (MetadataException e) {
        // The copy can succeed without that, and its completion reports what is wrong.
      }
    }

    /** The master replaces only a version that it knows. */
    void syncTarget() {
      try {
        if (replaces()) {
          client.getStatus(target.toString(), SYNCED);
        }
      } catch (MetadataException e) {
        // The target is new, or the rename will report the problem.
      }
    }

    /** In doubt it keeps the copy, because the source may be a pipe that cannot be read again. */
    void publish() throws IOException {
      try (Unfinished unpublished = new Unfinished()) {
        unpublished.add(this::explainRemainingSteps);
        client.completeFile(path.toString(), CompleteOptions.DEFAULT.withInodeId(id));
        complete = true;
        try {
          if (replaces()) {
            client.rename(path.toString(), target.toString(), true);
          }
        } catch (MetadataException e) {
          if (!IN_DOUBT.contains(ExitCodes.of(e.code())) && tryDelete()) {
            unpublished.keep();
          }
          throw e;
        }
        unpublished.keep();
      }
    }

    private void explainRemainingSteps() {
      String quoted = ShellWords.quote(path);
      String text = "All data was written to " + path + ".";
      if (!complete) {
        text += " If it is still incomplete, run: cadastre fs complete --id " + id + " " + quoted;
      }
      if (replaces()) {
        text += complete ? " " : "\n";
        text += "If it still has this temporary name, run: cadastre fs mv --literal --overwrite ";
        text += quoted + " " + ShellWords.quote(target);
      }
      output.note(text);
    }

    private boolean tryDelete() {
      try {
        client.delete(path.toString(), DeleteOptions.DEFAULT.withInodeId(id));
        return true;
      } catch (MetadataException e) {
        return e.code() == ErrorCode.NOT_FOUND;
      }
    }

    /** Leaves the store alone, because its file of this name may be another program's. */
    void forget() {
      try {
        client
            .withTimeout(FORGET_TIMEOUT)
            .delete(path.toString(), DeleteOptions.DEFAULT.withCadastreOnly(true).withInodeId(id));
      } catch (MetadataException e) {
        output.note(
            path
                + " remains as an incomplete file until it expires or you remove it with"
                + " `cadastre fs rm --cadastre-only --literal "
                + ShellWords.quote(path)
                + "`: "
                + e.getMessage());
      }
    }
  }
}
