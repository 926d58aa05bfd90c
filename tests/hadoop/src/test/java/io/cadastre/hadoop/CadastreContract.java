package io.cadastre.hadoop;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractFSContract;

/** Where Hadoop's own tests find the file system, and what they may expect of it. */
final class CadastreContract extends AbstractFSContract {
  CadastreContract(Configuration configuration) {
    super(configuration);
    addConfResource("contract-cadastre.xml");
    configuration.set(Settings.MASTERS, HadoopMaster.httpAddress());
  }

  @Override
  public String getScheme() {
    return "cadastre";
  }

  @Override
  public FileSystem getTestFileSystem() throws IOException {
    return getTestPath().getFileSystem(getConf());
  }

  @Override
  public Path getTestPath() {
    return new Path("cadastre:///data/contract");
  }
}
