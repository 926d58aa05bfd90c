package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the chunks of a backup that is being written. In format 2, it writes them to the
 * repository as chunk lists, and keeps only the last list in memory. In format 1, it keeps all of
 * them for the manifest. For one thread.
 */
final class ChunkCatalog {
  /** The JSON of one chunk list: about 3,400 chunks, or 75 million rows. */
  static final int LIST_BYTES = 1 << 20;

  /** Leaves room for the other fields of a manifest. */
  private static final int MAX_FORMAT_1_BYTES = RepositoryFiles.MAX_BYTES - (64 << 10);

  private final ChunkUploader uploader;
  private final int listBytes;
  private final List<Manifest.Chunk> chunks = new ArrayList<>();
  private final List<Manifest.ChunkList> lists = new ArrayList<>();
  private long jsonBytes;

  ChunkCatalog(ChunkUploader uploader, int listBytes) {
    this.uploader = uploader;
    this.listBytes = listBytes;
  }

  /**
   * @throws MetadataException TOO_LARGE if a manifest of format 1 cannot hold the chunk
   */
  void add(Manifest.Chunk chunk) throws IOException {
    chunks.add(chunk);
    jsonBytes += Manifest.toJson(chunk).toString().length() + 1;
    if (uploader.format() == 1 && jsonBytes > MAX_FORMAT_1_BYTES) {
      throw new MetadataException(
              ErrorCode.TOO_LARGE,
              "The namespace is too large for backup format 1. Upgrade all masters; the cluster"
                  + " then writes format 2, which has no such limit")
          .with("chunks", chunks.size());
    }
    if (jsonBytes >= listBytes) {
      flush();
    }
  }

  /** In format 2, writes the chunks that are in no list yet. */
  void flush() throws IOException {
    if (uploader.format() == 1 || chunks.isEmpty()) {
      return;
    }
    byte[] json = Manifest.listJson(chunks).getBytes(StandardCharsets.UTF_8);
    String id = Sha256.of(json);
    uploader.putChecked(id, json);
    lists.add(
        new Manifest.ChunkList(
            id,
            chunks.size(),
            chunks.stream().mapToLong(Manifest.Chunk::bytes).sum(),
            chunks.stream().mapToLong(Manifest.Chunk::plainBytes).sum()));
    chunks.clear();
    jsonBytes = 0;
  }

  /** The chunks that are in no list. */
  List<Manifest.Chunk> chunks() {
    return chunks;
  }

  List<Manifest.ChunkList> lists() {
    return lists;
  }
}
