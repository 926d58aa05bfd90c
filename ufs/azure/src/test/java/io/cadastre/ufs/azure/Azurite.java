package io.cadastre.ufs.azure;

import com.azure.core.util.BinaryData;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobServiceClient;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Tool;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Microsoft's emulator as a child process, on loopback and without telemetry. Needs {@link
 * Tool#AZURITE}.
 */
public final class Azurite implements BlobServer {
  /** The values of {@code cadastre.stores} that enable its tests. CI does not install it. */
  public static final String SELECTED = "(.*,)?azurite(,.*)?";

  private final Process process;
  private final Thread exitHook = new Thread(this::kill);
  private final URI endpoint;
  private final BlobServiceClient client;
  private final AtomicInteger containers = new AtomicInteger();

  /**
   * @param directory for its log
   */
  public Azurite(Path directory) throws IOException {
    Path program = Tool.AZURITE.path();
    Path log = Files.createDirectories(directory).resolve("azurite.log");
    int port = FreePorts.find(1).get(0);
    ProcessBuilder builder =
        new ProcessBuilder(
            program.toString(),
            "--disableTelemetry",
            "--inMemoryPersistence",
            "--silent",
            // The SDK for Python can be newer than Azurite.
            "--skipApiVersionCheck",
            "--blobHost=127.0.0.1",
            "--blobPort=" + port);
    // The installer puts Node beside the program.
    String path = program.getParent() + ":" + System.getenv("PATH");
    builder.environment().clear();
    builder.environment().putAll(Map.of("PATH", path, "AZURITE_ACCOUNTS", ACCOUNT + ":" + KEY));
    process =
        builder
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(exitHook);
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !process.isAlive() || Files.readString(log).contains("successfully listens"));
    if (!process.isAlive()) {
      throw new IOException("Azurite did not start: " + Files.readString(log));
    }
    endpoint = URI.create("http://127.0.0.1:" + port + "/" + ACCOUNT);
    client =
        new BlobServiceClientBuilder()
            .endpoint(endpoint.toString())
            .credential(new StorageSharedKeyCredential(ACCOUNT, KEY))
            .serviceVersion(BlobService.VERSION)
            .buildClient();
  }

  @Override
  public URI endpoint() {
    return endpoint;
  }

  /** The SDK's own client. */
  public BlobContainerClient container(String name) {
    return client.getBlobContainerClient(name);
  }

  private BlobClient blob(String container, String name) {
    return container(container).getBlobClient(name);
  }

  @Override
  public String newContainer() {
    return client
        .createBlobContainer("lake-" + containers.incrementAndGet())
        .getBlobContainerName();
  }

  @Override
  public void deleteContainer(String container) {
    client.deleteBlobContainer(container);
  }

  @Override
  public void put(String container, String name, byte[] content) {
    blob(container, name).getBlockBlobClient().upload(BinaryData.fromBytes(content), true);
  }

  @Override
  public void folder(String container, String name) {
    put(container, name, new byte[0]);
    blob(container, name).setMetadata(Map.of("hdi_isfolder", "true"));
  }

  @Override
  public void delete(String container, String name) {
    blob(container, name).delete();
  }

  private void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
    Runtime.getRuntime().removeShutdownHook(exitHook);
  }
}
