package io.cadastre.server.namespace.listing;

import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.json.StatusLines;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Writes a page as JSON lines. Each line repeats the directory's path, so it can be a hundred times
 * as large as its entry. The page is therefore full by the size of its lines. Used by one thread.
 */
final class LineSink implements Listing.Sink {
  // Entries are converted in batches. A page exceeds its limit by less than one batch.
  private static final int BATCH_ENTRIES = 16;
  private static final int BATCH_BYTES = 8 << 10;

  private final PageWriter batch;
  private final StatusLines lines;
  private final ByteArrayOutputStream out;

  LineSink(StatusLines lines, boolean withPaths, ByteArrayOutputStream out) {
    this.batch = new PageWriter(withPaths);
    this.lines = lines;
    this.out = out;
  }

  @Override
  public int add(String directory, BlockSlice slice, int maxBytes) {
    int next = slice.from();
    try {
      while (next < slice.to() && bytes() < maxBytes) {
        BlockSlice rest = new BlockSlice(slice.block(), next, slice.to(), slice.extras());
        next += batch.add(directory, rest.first(BATCH_ENTRIES), BATCH_BYTES);
        lines.write(batch.finish(ListPage.getDefaultInstance()), out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return next - slice.from();
  }

  @Override
  public int bytes() {
    return out.size();
  }
}
