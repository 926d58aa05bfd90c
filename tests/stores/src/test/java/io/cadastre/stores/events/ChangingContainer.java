package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.ListOptions;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.azure.AzureMountTest;
import io.cadastre.ufs.azure.BlobServer;
import io.cadastre.ufs.azure.MemoryBlobs;
import io.cadastre.ufs.azure.MemoryBlobs.Blob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A container of Azure with the subscription that {@code fs mount} prints. */
final class ChangingContainer implements ChangingCloud {
  private static final String BLOCK = "BlockBlob";

  private final MemoryBlobs model = new MemoryBlobs();
  private final String container = model.newContainer();
  private final NavigableMap<String, Blob> blobs = model.blobs(container);
  private final Map<String, Blob> prepared = new HashMap<>();
  private final TestMaster master;
  private final List<String> subscribed;

  ChangingContainer(Path directory, TestMaster master, InstantSource clock, boolean hierarchical)
      throws IOException {
    this.master = master.start();
    model.clock = clock;
    model.hierarchical = hierarchical;
    List<String> command =
        new ArrayList<>(
            List.of(
                "fs", "mount", "/m", BlobServer.uri(container, ""), "--owner=etl", "--mode=750"));
    Map<String, String> options = model.mountOptions(directory);
    options.put(
        "azure.events.secret", "file:" + Files.writeString(directory.resolve("secret"), SECRET));
    options.forEach((name, value) -> command.add("--option=" + name + "=" + value));
    String printed =
        new Shell(directory, master.address()).run(command.toArray(String[]::new)).succeeds().err();
    subscribed =
        printed.contains("--included-event-types")
            ? Pattern.compile("Microsoft\\.Storage\\.(\\w+)")
                .matcher(printed)
                .results()
                .map(type -> type.group(1))
                .toList()
            : List.of("BlobCreated", "BlobDeleted");
    send("BlobCreated", "PutBlob", "first", "");
  }

  @Override
  public void prepare(String change, String directory) {
    String name = directory + "/old";
    String type =
        switch (change) {
          case "append a block" -> "AppendBlob";
          case "write a page" -> "PageBlob";
          default -> BLOCK;
        };
    model.put(container, directory + "/sibling", new byte[1]);
    model.put(container, name, 512, type, change.endsWith("without an MD5") ? "" : "first");
    prepared.put(directory, change.equals("undelete") ? blobs.remove(name) : blobs.get(name));
  }

  @Override
  public void change(String change, String directory, String event) {
    String name =
        directory
            + (change.matches("write a new blob|rename a file|create a directory")
                ? "/new"
                : "/old");
    Blob old = prepared.get(directory);
    switch (change) {
      case "write a new blob", "overwrite" ->
          model.put(container, name, old.size(), BLOCK, "second");
      case "set metadata or properties",
          "set the metadata of a blob without an MD5",
          "write a page" ->
          model.put(container, name, old.size(), old.type(), old.checksum());
      case "append a block", "append without closing" ->
          model.put(container, name, old.size() + 1, old.type(), old.checksum());
      case "set the tier", "undelete" -> blobs.put(name, old);
      case "delete" -> blobs.remove(name);
      case "upload and close", "upload without closing", "copy asynchronously" -> {
        writeSlowly(change, name, event);
        return;
      }
      case "rename a file" -> blobs.put(name, blobs.remove(directory + "/old"));
      case "create a directory" -> model.folder(container, name);
      case "rename a directory" -> {
        remove(directory)
            .forEach(
                (from, blob) -> blobs.put(from.replace(directory, directory + "-moved"), blob));
        send(event, "RenameDirectory", directory + "-moved", directory);
        return;
      }
      case "delete a directory" -> {
        remove(directory);
        send(event, "DeleteDirectory", directory, "");
        return;
      }
      default -> throw new AssertionError("The model cannot " + change);
    }
    send(event, "", name, directory + "/old");
  }

  private Map<String, Blob> remove(String directory) {
    Map<String, Blob> removed = new TreeMap<>(blobs.subMap(directory, directory + "0"));
    blobs.keySet().removeAll(removed.keySet());
    return removed;
  }

  /** The cluster sees the empty file. During a copy, it also gets a new leader. */
  private void writeSlowly(String change, String name, String event) {
    boolean copies = change.startsWith("copy");
    model.put(container, name, 0, BLOCK, "");
    send(event, copies ? "CopyBlob" : "CreateFile", name, "");
    if (change.endsWith("without closing")) {
      // A duplicate of the event that ended the previous upload.
      send(event, "FlushWithClose", name, "");
    }
    assertThat(master.client().getStatus("/m/" + name).value().getSize()).isZero();
    if (copies) {
      master.restart();
    }
    model.put(container, name, 50_000_000, BLOCK, "");
    if (change.endsWith("and close")) {
      send(event, "FlushWithClose", name, "");
    }
  }

  private void send(String event, String api, String name, String source) {
    if (subscribed.contains(event)) {
      ChangingCloud.post(
          master,
          """
          [{"topic":"/storageAccounts/acct","subject":"/blobServices/default/containers/%s/blobs/%s","eventType":"Microsoft.Storage.%s",
            "data":{"api":"%s","sourceUrl":"https://acct.dfs.core.windows.net/%1$s/%s"}}]
          """
              .formatted(container, name, event, api, source));
    }
  }

  @Override
  public Map<String, Listed> files() {
    return blobs.entrySet().stream()
        .filter(blob -> !blob.getValue().folder())
        .collect(Collectors.toMap(Map.Entry::getKey, blob -> listed(blob.getValue())));
  }

  @Override
  public Listed prepared(String directory) {
    return listed(prepared.get(directory));
  }

  private static Listed listed(Blob blob) {
    return new Listed(blob.size(), blob.modified().getEpochSecond(), "0x8D" + blob.version());
  }

  /** The gateway does not serve Azure, but a hierarchical account also lists directories. */
  @Override
  public void assertPagesEqual(String directory) {
    if (model.hierarchical) {
      assertThat(AzureMountTest.paths(master.client(), "/m", ListOptions.DEFAULT))
          .map(path -> path.substring("/m/".length()))
          .containsExactlyInAnyOrderElementsOf(blobs.keySet());
    }
  }

  @Override
  public void close() {
    master.close();
    model.close();
  }
}
