package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/**
 * A Blob service on loopback with one account, and the changes that another program makes in it.
 */
public interface BlobServer extends AutoCloseable {
  String ACCOUNT = "acct";
  String KEY = Base64.getEncoder().encodeToString("the account key of a test".getBytes(UTF_8));
  int WRITERS = 32;

  /** The value of {@code azure.endpoint}. */
  URI endpoint();

  /** Creates a container, and returns its name. */
  String newContainer();

  void deleteContainer(String container);

  void put(String container, String name, byte[] content);

  /** A parallel stream would deadlock, because the SDK's responses need the common pool. */
  default void putEmpty(String container, List<String> names) {
    names.stream()
        .gather(
            Gatherers.mapConcurrent(
                WRITERS,
                name -> {
                  put(container, name, new byte[0]);
                  return name;
                }))
        .forEach(_ -> {});
  }

  /** Marks a directory as Hadoop's driver does. */
  void folder(String container, String name);

  void delete(String container, String name);

  /** The URI to mount. */
  static String uri(String container, String path) {
    return "abfs://" + container + "@" + ACCOUNT + ".dfs.core.windows.net/" + path;
  }

  /** The options of a store, with the key itself. */
  default Map<String, String> options() {
    return Map.of(AzureOptions.ENDPOINT, endpoint().toString(), AzureOptions.ACCOUNT_KEY, KEY);
  }

  /** The options of a mount, with the key in a file in this directory. */
  default Map<String, String> mountOptions(Path directory) throws IOException {
    Map<String, String> options = new HashMap<>(options());
    options.put(
        AzureOptions.ACCOUNT_KEY, "file:" + Files.writeString(directory.resolve("azure-key"), KEY));
    return options;
  }

  @Override
  void close();
}
