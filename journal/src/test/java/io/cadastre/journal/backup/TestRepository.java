package io.cadastre.journal.backup;

import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A copy of the recorded repository {@code log-archive-1}: one backup at index 2 and the log up to
 * index 116. Tests add manifests that name the same chunks.
 */
final class TestRepository {
  final Path root;
  final DirectoryFiles files;
  final Backup first;

  TestRepository(Path root) throws IOException {
    this.root = root;
    TestFiles.copy(Path.of("src/test/resources/log-archive-1"), root);
    files = new DirectoryFiles(root);
    first = new Repository(files).find("");
  }

  Repository repository() {
    return new Repository(files);
  }

  /** Wall clock, some days after the first backup. */
  long day(int days) {
    return first.manifest().createdMillis() + Duration.ofDays(days).toMillis();
  }

  /** Adds a backup at this index and returns its id. */
  String add(long createdMillis, long index) throws IOException {
    return add(createdMillis, index, first.manifest().chunks());
  }

  String add(long createdMillis, long index, List<Manifest.Chunk> chunks) throws IOException {
    Manifest.Source from = first.manifest().source();
    return add(createdMillis, source(from.groupId(), from.epoch(), index, index), chunks);
  }

  /** Of the same cluster as the first backup. */
  Manifest.Source source(String groupId, long epoch, long raftIndex, long stateIndex) {
    Manifest.Source from = first.manifest().source();
    return new Manifest.Source(
        from.release(),
        from.node(),
        from.clusterId(),
        groupId,
        epoch,
        from.formatLevel(),
        from.term(),
        raftIndex,
        stateIndex,
        from.clusterMillis());
  }

  String add(long createdMillis, Manifest.Source source, List<Manifest.Chunk> chunks)
      throws IOException {
    Manifest like = first.manifest();
    String id = Manifest.id(createdMillis, source.stateIndex());
    String folder = source.groupId() + "/";
    for (Manifest.Chunk chunk :
        folder.equals(first.folder()) ? List.<Manifest.Chunk>of() : chunks) {
      files.create(ChunkFiles.path(folder, 1, chunk.id()), files.read(first.chunkFile(chunk)));
    }
    byte[] json =
        new Manifest(id, createdMillis, source, like.hash(), List.of("m1"), like.state(), chunks)
            .toJson()
            .getBytes(StandardCharsets.UTF_8);
    String name = Sha256.hex(Sha256.digest().digest(json)) + ".json";
    files.create(Backup.directory(folder, id) + "/" + name, json);
    return id;
  }

  Path manifest(String id) throws IOException {
    return TestFiles.one(root.resolve(Backup.directory(first.folder(), id)), "", ".json");
  }
}
