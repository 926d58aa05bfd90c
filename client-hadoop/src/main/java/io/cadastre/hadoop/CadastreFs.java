package io.cadastre.hadoop;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.FsServerDefaults;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;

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

  /** FileContext calls this for each new file, and has no trash that would need the store's. */
  @Override
  @SuppressWarnings("deprecation")
  public FsServerDefaults getServerDefaults(Path path) throws IOException {
    return fsImpl.getServerDefaults();
  }

  @Override
  public void access(Path path, FsAction rights) throws IOException {
    fsImpl.access(path, rights);
  }

  @Override
  public AclStatus getAclStatus(Path path) throws IOException {
    return fsImpl.getAclStatus(path);
  }

  @Override
  public void setAcl(Path path, List<AclEntry> entries) throws IOException {
    fsImpl.setAcl(path, entries);
  }

  @Override
  public void modifyAclEntries(Path path, List<AclEntry> entries) throws IOException {
    fsImpl.modifyAclEntries(path, entries);
  }

  @Override
  public void removeAclEntries(Path path, List<AclEntry> entries) throws IOException {
    fsImpl.removeAclEntries(path, entries);
  }

  @Override
  public void removeDefaultAcl(Path path) throws IOException {
    fsImpl.removeDefaultAcl(path);
  }

  @Override
  public void removeAcl(Path path) throws IOException {
    fsImpl.removeAcl(path);
  }
}
