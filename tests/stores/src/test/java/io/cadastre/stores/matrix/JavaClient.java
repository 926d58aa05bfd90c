package io.cadastre.stores.matrix;

import com.google.common.collect.Streams;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import java.io.IOException;
import java.util.stream.Stream;

/** Cadastre through its Java client. The store's own client transfers the contents. */
record JavaClient(MetadataClient client, Client store) implements Client {
  @Override
  public long size(String file) {
    try {
      return client.getStatus(file).value().getSize();
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return NO_SIZE;
    }
  }

  @Override
  public Stream<Entry> list(String directory) {
    return entries(client.list(directory));
  }

  @Override
  public Stream<Entry> listRecursively(String directory) {
    return entries(client.list(directory, ListOptions.DEFAULT.withRecursive(true)));
  }

  @Override
  public Stream<Entry> glob(String directory, String pattern) {
    return Client.lastLevel(entries(client.listMatching(directory, pattern)), directory, pattern);
  }

  private static Stream<Entry> entries(ListStream pages) {
    return Streams.stream(pages)
        .flatMap(page -> page.entries().stream())
        .map(JavaClient::entry)
        .onClose(pages::close);
  }

  /** The entries of a single directory have only names. */
  private static Entry entry(FileStatus status) {
    String path = status.getPath().isEmpty() ? status.getName() : status.getPath();
    return new Entry(path, status.getKind() == InodeKind.FILE ? status.getSize() : NO_SIZE);
  }

  @Override
  public long totalBytes(String directory) {
    return client.count(directory).value().getBytes();
  }

  @Override
  public byte[] read(String file) throws IOException {
    return store.read(client.getStatus(file).value().getStoreUri());
  }

  @Override
  public void create(String file, byte[] contents) throws IOException {
    Done created = client.createFile(file).value();
    store.create(created.getStoreUri(), contents);
    if (!(store instanceof SdkClient)) {
      client.noteOpened(file, created.getInodeId());
    }
    client.completeFile(file, CompleteOptions.DEFAULT.withInodeId(created.getInodeId()));
  }

  @Override
  public void rename(String file, String target) {
    client.rename(file, target, false);
  }

  @Override
  public void delete(String file) {
    client.delete(file, DeleteOptions.DEFAULT);
  }
}
