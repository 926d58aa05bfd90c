package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.copy.FileCopy;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import picocli.CommandLine.Command;

@Command(
    name = "touch",
    aliases = "touchz",
    description = {
      "Create an empty file, or set the modification time of an existing path to now.",
      "Under a mount, the store must be a file system that is also available on this"
          + " machine (file: mounts)."
    })
final class TouchCommand extends EachPathCommand {
  /** What a master refuses in a file that is new on a mount: the store has to have it first. */
  private static final String COMPLETE = "complete";

  private static final Path NOTHING = Path.of("/dev/null");

  @Override
  protected boolean creates() {
    return true;
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    boolean created = create(client, path);
    if (!created) {
      client.setAttributes(
          path.toString(), AttributeChanges.NONE.mtimeMillis(System.currentTimeMillis()));
    }
    if (json()) {
      output().json(Json.object().put("path", path).put("created", created));
    }
    return ExitCodes.OK;
  }

  private boolean create(MetadataClient client, NamespacePath path) {
    try {
      client.createFile(path.toString(), FileOptions.DEFAULT.withComplete(true));
      return true;
    } catch (MetadataException e) {
      if (COMPLETE.equals(e.context().get("field"))) {
        return createOnMount(client, path);
      }
      if (e.code() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      return false;
    }
  }

  private boolean createOnMount(MetadataClient client, NamespacePath path) {
    try (FileChannel nothing = FileChannel.open(NOTHING)) {
      new FileCopy(output(), NOTHING.toString(), nothing).toNamespace(client, path, false, false);
      return true;
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot create " + path, e);
    }
  }
}
