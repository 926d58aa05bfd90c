package io.cadastre.cli.base;

import io.cadastre.client.Answer;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.path.NamespacePath;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** A {@link RepeatedCommand} for paths, which may be patterns. */
public abstract class PathsCommand extends RepeatedCommand<NamespacePath> {
  @Mixin private PathPatterns patterns;

  /** As typed, at least one. */
  protected abstract List<NamespacePath> paths();

  /** Whether this command makes what it names, so that nothing can match yet. */
  protected boolean creates() {
    return false;
  }

  /** The read options of this command, if it has any. They also apply to expanding patterns. */
  protected Optional<ReadMixin> readMixin() {
    return Optional.empty();
  }

  /** The status of a path, if expanding a pattern has read it already. */
  protected final Optional<Answer<FileStatus>> listedStatus(NamespacePath path) {
    return patterns.listedStatus(path);
  }

  @Override
  protected final List<NamespacePath> items(MetadataClient client) {
    if (creates()) {
      return paths();
    }
    MetadataClient reader =
        readMixin()
            .map(read -> client.withReadOptions(read.options(address().configuration())))
            .orElse(client);
    return patterns.expand(reader, paths());
  }
}
