package io.cadastre.cli.xattr;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadingOptions;
import io.cadastre.cli.format.StatusText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "List the extended attributes as NAME=VALUE, sorted by name.")
final class XattrListCommand extends ClusterCommand {
  @Mixin private ReadingOptions reading;

  @Parameters(paramLabel = "PATH", description = "Absolute path.")
  private NamespacePath path;

  @Override
  protected ExitCodes run(MetadataClient client) {
    for (Xattr xattr : client.getStatus(path.toString()).value().getXattrsList()) {
      if (json()) {
        output().json(StatusJson.of(xattr));
      } else {
        output()
            .line(
                output().name(xattr.getName())
                    + "="
                    + output().name(StatusText.valueText(xattr.getValue())));
      }
    }
    return ExitCodes.OK;
  }
}
