package io.cadastre.ufs.hdfs;

import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import org.apache.hadoop.shaded.org.glassfish.jersey.server.internal.scanning.PackageNamesScanner;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts the mini clusters of JUnit tests without WebHDFS, which Cadastre does not use. To find its
 * resource classes, Jersey decompresses Hadoop's jars at every start of a name node, which takes
 * seconds. Hadoop 3 has no setting that turns it off. JUnit finds this extension on the class path.
 */
public final class DisableWebHdfs implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    PackageNamesScanner.setResourcesProvider(
        new PackageNamesScanner.ResourcesProvider() {
          @Override
          public Enumeration<URL> getResources(String packagePath, ClassLoader loader) {
            return Collections.emptyEnumeration();
          }
        });
  }
}
