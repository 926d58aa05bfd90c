package io.cadastre.stores.matrix;

import io.cadastre.client.MetadataClient;
import io.cadastre.stores.matrix.Client.Entry;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs operations with the clients that {@code bench/matrix/cells.py} names. The argument is the
 * store.
 */
final class ClientWorker {
  private ClientWorker() {}

  static void main(String[] arguments) {
    Map<String, Client> clients = new HashMap<>();
    Requests.serve((name, operation, path, argument) ->
        run(
            clients.computeIfAbsent(name, _ -> open(name, arguments[0])),
            operation,
            path,
            argument));
  }

  private static Client open(String name, String store) {
    return switch (name) {
      case "java" ->
          new JavaClient(
              MetadataClient.builder().masters(System.getenv("CADASTRE_MASTERS")).build(),
              open(store, store));
      case "http" ->
          new JsonClient(
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
              System.getenv("MATRIX_MASTER"),
              open(store, store));
      case "gateway" -> new SdkClient(System.getenv("MATRIX_GATEWAY"));
      case "bucket", "AWS SDK" -> new SdkClient(System.getenv("AWS_ENDPOINT_URL"));
      case "disk", "java.nio" -> new NioClient();
      case "hdfs", "HDFS client", "hadoop", "s3a", "Hadoop local" -> new HadoopClient();
      default -> throw new IllegalArgumentException("Unknown client: " + name);
    };
  }

  private static List<?> run(Client client, String operation, String path, String argument)
      throws IOException {
    switch (operation) {
      case "create" -> client.create(path, new byte[Integer.parseInt(argument)]);
      case "rename" -> client.rename(path, argument);
      case "delete" -> client.delete(path);
      default -> {
        return read(client, operation, path, argument);
      }
    }
    return List.of();
  }

  private static List<?> read(Client client, String operation, String path, String pattern)
      throws IOException {
    try (Stream<?> results =
        switch (operation) {
          case "status", "absent" -> Stream.of(client.size(path));
          case "list" -> client.list(path);
          case "glob" -> client.glob(path, pattern).map(Entry::path);
          case "recursive" ->
              client.listRecursively(path).filter(entry -> entry.size() != Client.NO_SIZE);
          case "du" -> Stream.of(client.totalBytes(path));
          case "open" -> Stream.of(client.read(path).length);
          default -> throw new IllegalArgumentException("Unknown operation: " + operation);
        }) {
      return results.toList();
    }
  }
}
