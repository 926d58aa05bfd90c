package io.cadastre.hadoop;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;

/**
 * Adapts {@link CadastreFileSystem} to Hadoop's FileContext. Name this class in {@code
 * fs.AbstractFileSystem.cadastre.impl}.
 */
public final class CadastreFs extends DelegateToFileSystem {
  /** Called by Hadoop. */
  public CadastreFs(URI uri, Configuration configuration) throws IOException, URISyntaxException {
    super(uri, new CadastreFileSystem(), configuration, uri.getScheme(), false);
  }

  /** Replaces the destination with one rename. Hadoop's default deletes the destination first. */
  @Override
  @SuppressWarnings("deprecation")
  public void renameInternal(Path source, Path destination, boolean overwrite) throws IOException {
    if (!overwrite || source.equals(destination)) {
      super.renameInternal(source, destination, overwrite);
      return;
    }
    checkPath(source);
    checkPath(destination);
    ((CadastreFileSystem) fsImpl).rename(source, destination, Options.Rename.OVERWRITE);
  }
}
