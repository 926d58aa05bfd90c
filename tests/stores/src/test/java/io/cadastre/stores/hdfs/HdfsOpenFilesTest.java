package io.cadastre.stores.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only the NameNode knows whether a file is open: its status is that of a closed file. */
class HdfsOpenFilesTest {
  private final HdfsStoreFixture store = new HdfsStoreFixture();

  @Test
  void aFileIsOpenUntilItsWriterClosesIt(@TempDir Path directory)
      throws IOException, InterruptedException {
    store.mkdirs("d");
    create("closed").close();
    create("deleted").close();
    try (TestMaster master = TestMaster.in(directory).withInMemoryJournal().withHttp().start()) {
      master.client().mount("/m", store.uri(), MountOptions.DEFAULT);
      try (FSDataOutputStream writer = create("open")) {
        writer.hflush();
        assertThat(master.client().count("/m").value().getFiles()).isEqualTo(3);
        store.cluster().files().delete(inStore("deleted"), false);

        assertThat(openFiles(master)).isEqualTo("{\"open\":[\"/m/open\"]}");
      }
      assertThat(openFiles(master)).isEqualTo("{\"open\":[]}");
    }
  }

  private org.apache.hadoop.fs.Path inStore(String name) {
    return new org.apache.hadoop.fs.Path(URI.create(store.uri()).getPath(), name);
  }

  private FSDataOutputStream create(String name) throws IOException {
    return store.cluster().files().create(inStore(name));
  }

  private static String openFiles(TestMaster master) throws IOException, InterruptedException {
    String paths =
        "{\"paths\":[\"/m/open\",\"/m/closed\",\"/m/deleted\",\"/m/d\",\"/m/absent\",\"/\"]}";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(master.httpAddress() + "/v1/batch/open"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(paths))
            .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.ofString())
        .body()
        .strip();
  }
}
