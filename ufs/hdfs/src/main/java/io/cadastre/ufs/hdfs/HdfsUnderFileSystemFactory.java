package io.cadastre.ufs.hdfs;

import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.CommonChecks;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.hdfs.DFSClient;

/** Opens `hdfs://nameservice/path` and `hdfs://host:port/path`. */
public final class HdfsUnderFileSystemFactory implements UnderFileSystemFactory {
  static final String SCHEME = "hdfs";

  private static final String DEFAULT_PORT = ":8020";

  /** Called by {@link java.util.ServiceLoader}. */
  public HdfsUnderFileSystemFactory() {}

  @Override
  public Set<String> schemes() {
    return Set.of(SCHEME);
  }

  @Override
  public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
    return new HdfsUnderFileSystem(location, connection(location, settings), settings);
  }

  @Override
  public UfsFiles openFiles(UfsLocation location, UfsSettings settings) {
    HdfsConnection connection = connection(location, settings);
    return new HdfsFiles(
        new HdfsUnderFileSystem(location, connection, settings),
        new HdfsTree(location, connection),
        connection);
  }

  /** The edits that the name node reports to superusers. An observer cannot report them. */
  @Override
  public Optional<StoreEvents> openEvents(UfsLocation location, UfsSettings settings) {
    if (!settings.flag(HdfsSettings.EVENTS)) {
      return Optional.empty();
    }
    checkLocation(location);
    HdfsConnection active =
        new HdfsConnection(location, HdfsSettings.of(settings), ActiveNameNode::client);
    return Optional.of(new EditEvents(location, active, HdfsSettings.eventsInterval(settings)));
  }

  @Override
  public void check(UfsLocation location, UfsSettings settings, CheckRun run) {
    HdfsConnection connection = connection(location, settings);
    try (UnderFileSystem store = new HdfsUnderFileSystem(location, connection, settings)) {
      CommonChecks.tree(store, run);
      new HdfsChecks(new HdfsTree(location, connection), connection).run(run);
    }
    CommonChecks.events(this, location, settings, run);
  }

  private static HdfsConnection connection(UfsLocation location, UfsSettings settings) {
    checkLocation(location);
    return new HdfsConnection(location, HdfsSettings.of(settings), DFSClient::new);
  }

  /** Without the port that is the default. Asks nobody. */
  @Override
  public UfsLocation canonical(UfsLocation location) {
    checkLocation(location);
    String authority = location.authority();
    return authority.endsWith(DEFAULT_PORT)
        ? new UfsLocation(
            SCHEME,
            authority.substring(0, authority.length() - DEFAULT_PORT.length()),
            location.path())
        : location;
  }

  private static void checkLocation(UfsLocation location) {
    if (location.authority().isEmpty()) {
      throw MetadataException.invalid(
          "store URI", "'" + location + "' has no name service; expected hdfs://nameservice/path");
    }
    HdfsTree.checkNotReserved(location);
  }

  @Override
  public Optional<String> contentOf(String fingerprint) {
    return Optional.of(StatusReader.content(fingerprint));
  }
}
