package io.cadastre.stores;

import io.cadastre.ufs.azure.Azurite;
import io.cadastre.ufs.azure.BlobServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A container of Azurite behind a {@link RecordingProxy}. A POST to the control route {@code
 * /upload}, with a local directory and a prefix on two lines, copies the directory's files into the
 * container. Like most tools, it writes no markers for directories.
 */
public final class RecordedContainer implements AutoCloseable {
  public final Azurite server;
  public final String name;
  public final RecordingProxy proxy;
  private final Map<String, String> mountOptions;

  public RecordedContainer(Path directory) throws IOException {
    server = new Azurite(directory);
    name = server.newContainer();
    var address = new InetSocketAddress(server.endpoint().getHost(), server.endpoint().getPort());
    proxy = new RecordingProxy(address, RecordingProxy.newControl());
    proxy.route("/upload", body -> upload(Path.of(body.split("\n")[0]), body.split("\n")[1]));
    mountOptions = new HashMap<>(server.mountOptions(directory));
    mountOptions.put("azure.endpoint", "http://" + address() + "/" + BlobServer.ACCOUNT);
  }

  private String upload(Path directory, String prefix) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        server.put(name, prefix + "/" + directory.relativize(file), Files.readAllBytes(file));
      }
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String address() {
    return proxy.endpoint().getAuthority();
  }

  public String uri() {
    return BlobServer.uri(name, "");
  }

  public Map<String, String> mountOptions() {
    return mountOptions;
  }

  /** For adlfs. */
  public String connectionString() {
    return "DefaultEndpointsProtocol=http;AccountName=%s;AccountKey=%s;BlobEndpoint=%s"
        .formatted(BlobServer.ACCOUNT, BlobServer.KEY, mountOptions.get("azure.endpoint"));
  }

  /** For ABFS. Azurite has only the Blob service, and no TLS. */
  public Map<String, String> hadoopSettings() {
    return Map.of(
        "fs.azure.abfs.endpoint", address(),
        "fs.azure.always.use.https", "false",
        "fs.azure.networking.library", "JDK_HTTP_URL_CONNECTION",
        "fs.azure.account.hns.enabled", "false",
        "fs.azure.fns.account.service.type", "BLOB",
        "fs.azure.metrics.collection.enabled", "false",
        "fs.azure.account.auth.type", "SharedKey",
        "fs.azure.account.key", BlobServer.KEY);
  }

  @Override
  public void close() {
    proxy.close();
    server.close();
  }
}
