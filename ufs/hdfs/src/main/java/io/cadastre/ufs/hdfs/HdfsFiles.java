package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.FilesOfStore;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.EnumSet;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.DFSOutputStream;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * Files in a directory of an HDFS. A new one is written under a name of its own, onto the disks of
 * the data nodes; then it is renamed, which the name node refuses if the name is taken.
 * Thread-safe.
 */
final class HdfsFiles extends FilesOfStore {
  private final HdfsTree tree;
  private final HdfsConnection connection;

  /**
   * @param store of the same root as `tree`
   */
  HdfsFiles(HdfsUnderFileSystem store, HdfsTree tree, HdfsConnection connection) {
    super(store);
    this.tree = tree;
    this.connection = connection;
  }

  @Override
  protected byte[] bytes(String file, int mostBytes, StoreDeadline deadline) {
    HdfsFileStatus found;
    try {
      found = tree.look(tree.check(file), deadline);
    } catch (UfsException e) {
      throw tree.explain(e, file, deadline);
    }
    if (found == null) {
      throw tree.explainAbsent(file, deadline);
    }
    if (!found.isFile()) {
      throw notAFile(file, "it is a directory or a link");
    }
    if (found.getLen() > mostBytes) {
      throw tooLong(file, mostBytes);
    }
    DFSClient client = connection.dataClient();
    return tree.ask(
        "read",
        file,
        deadline,
        () -> {
          try (InputStream in = client.createWrappedInputStream(client.open(tree.absolute(file)))) {
            return in.readNBytes(mostBytes);
          }
        });
  }

  @Override
  protected boolean make(String file, byte[] content, StoreDeadline deadline) {
    String directory = UfsPath.parent(tree.check(file));
    if (isTaken(file, deadline)) {
      return false;
    }
    makeDirectory(directory, deadline);
    sweep(directory, deadline);
    String unfinished = unfinishedIn(directory);
    try {
      write(unfinished, content, deadline);
      return publish(unfinished, file, deadline);
    } catch (UfsException e) {
      removeUnfinished(unfinished);
      throw e;
    }
  }

  private boolean isTaken(String file, StoreDeadline deadline) {
    try {
      tree.root(deadline);
      return tree.look(file, deadline) != null;
    } catch (UfsException e) {
      throw tree.explain(e, file, deadline).beforeChange();
    }
  }

  private void makeDirectory(String directory, StoreDeadline deadline) {
    try {
      tree.change(
          "create",
          directory,
          deadline,
          nameNode -> nameNode.mkdirs(tree.absolute(directory), mode(true), true));
    } catch (UfsException e) {
      if (e.kind() == Kind.EXISTS) {
        throw new UfsException(Kind.NOT_A_DIRECTORY, "Not a directory: " + uriOf(directory), e);
      }
      // An empty directory more is none that anybody would miss.
      throw tree.explain(e, directory, deadline).beforeChange();
    }
  }

  /** A backup has every name, so a directory that all users could enter is closed instead. */
  private FsPermission mode(boolean directory) {
    FsPermission all = directory ? FsPermission.getDirDefault() : FsPermission.getFileDefault();
    FsPermission umask = FsPermission.getUMask(connection.configuration());
    boolean opensToAll = directory && !umask.getOtherAction().implies(FsAction.EXECUTE);
    return opensToAll ? new FsPermission("700") : FsCreateModes.applyUMask(all, umask);
  }

  /** Onto disks: `SYNC_BLOCK` has data nodes sync what is closed. */
  private void write(String unfinished, byte[] content, StoreDeadline deadline) {
    DFSClient client = connection.dataClient();
    try {
      tree.change(
          "write",
          unfinished,
          deadline,
          nameNode -> {
            try (OutputStream out =
                client.createWrappedOutputStream(open(client, unfinished), null)) {
              out.write(content);
            }
            return true;
          });
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  private DFSOutputStream open(DFSClient client, String unfinished) throws IOException {
    return client.create(
        tree.absolute(unfinished),
        mode(false),
        EnumSet.of(CreateFlag.CREATE, CreateFlag.SYNC_BLOCK),
        false,
        client.getConf().getDefaultReplication(),
        client.getConf().getDefaultBlockSize(),
        null,
        client.getConf().getIoBufferSize(),
        null);
  }

  /** Gives a file its name; false if that is taken. */
  private boolean publish(String unfinished, String file, StoreDeadline deadline) {
    try {
      tree.change(
          "create",
          file,
          deadline,
          nameNode -> {
            nameNode.rename2(tree.absolute(unfinished), tree.absolute(file));
            return true;
          });
      return true;
    } catch (UfsException e) {
      if (e.kind() != Kind.EXISTS) {
        throw e;
      }
      removeUnfinished(unfinished);
      return false;
    }
  }

  /** What cannot be removed now is swept later. */
  private void removeUnfinished(String unfinished) {
    try {
      connection.nameNode().delete(tree.absolute(unfinished), false);
    } catch (IOException | UfsException e) {
      // It was not written at all, or stays.
    }
  }
}
