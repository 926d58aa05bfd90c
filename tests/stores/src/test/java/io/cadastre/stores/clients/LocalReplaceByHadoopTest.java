package io.cadastre.stores.clients;

import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Files on a local disk, which are replaced by a rename, as in HDFS. */
class LocalReplaceByHadoopTest extends AbstractReplaceByHadoopTest {
  @BeforeAll
  void mount(@TempDir java.nio.file.Path directory) throws Exception {
    String uri = "file://" + Files.createDirectory(directory.resolve("store"));
    start(directory, uri, Map.of(), uri);
  }
}
