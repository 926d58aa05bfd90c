package io.cadastre.stores.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * One call with its arguments. To add a call, add a record here and a line to {@link Generator}.
 */
interface Call {
  /** The result of a method that returns nothing. */
  String DONE = "done";

  String path();

  /** Returns a value whose text must be equal on both sides. {@code false} is a failure. */
  Object run(Client client) throws IOException;

  /** A rename in either API. */
  interface Move extends Call {
    String destination();

    /** The source's new path, if the rename succeeds on this tree. */
    String target(Tree tree);
  }

  /** A change by another program, which uses the store's own client on both sides. */
  record Outside(Call change) implements Call {
    @Override
    public String path() {
      return change.path();
    }

    @Override
    public Object run(Client client) throws IOException {
      return change.run(client);
    }
  }

  record GetFileStatus(String path) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      return client.describe(client.files().getFileStatus(client.at(path)));
    }
  }

  record ListStatus(String path) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      return client.describe(client.files().listStatus(client.at(path)));
    }
  }

  record ListStatusIterator(String path) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      return client.describe(client.files().listStatusIterator(client.at(path)));
    }
  }

  record ListFiles(String path, boolean recursive) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      return client.describe(client.files().listFiles(client.at(path), recursive));
    }
  }

  record GlobStatus(String path, String pattern) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      FileStatus[] matches = client.files().globStatus(client.at(Tree.child(path, pattern)));
      return matches == null ? null : client.describe(matches);
    }
  }

  record GetContentSummary(String path) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      ContentSummary summary = client.files().getContentSummary(client.at(path));
      return "%d files, %d directories, %d bytes"
          .formatted(summary.getFileCount(), summary.getDirectoryCount(), summary.getLength());
    }
  }

  record Open(String path) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      try (InputStream in = client.files().open(client.at(path))) {
        return "\"" + new String(in.readAllBytes(), UTF_8) + "\"";
      }
    }
  }

  record Create(String path, String content, boolean overwrite, boolean recursive) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      FileSystem files = client.files();
      try (OutputStream out =
          recursive
              ? files.create(client.at(path), overwrite)
              : files.createNonRecursive(
                  client.at(path), overwrite, 4096, (short) 1, 1 << 20, null)) {
        out.write(content.getBytes(UTF_8));
      }
      return DONE;
    }
  }

  record Mkdirs(String path, FsPermission mode) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      return client.files().mkdirs(client.at(path), mode);
    }
  }

  record Delete(String path, boolean recursive) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      return client.files().delete(client.at(path), recursive);
    }
  }

  /** Puts a file in the place of a directory, or a directory with a file in any other place. */
  record ChangeKind(String path, String content) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      FileSystem files = client.files();
      boolean wasDirectory =
          files.exists(client.at(path)) && files.getFileStatus(client.at(path)).isDirectory();
      files.delete(client.at(path), true);
      return new Create(wasDirectory ? path : path + "/a", content, true, true).run(client);
    }
  }

  record Rename(String path, String destination) implements Move {
    @Override
    public Object run(Client client) throws IOException {
      return client.files().rename(client.at(path), client.at(destination));
    }

    @Override
    public String target(Tree tree) {
      return tree.isDirectory(destination) && !destination.equals(path)
          ? Tree.child(destination, Tree.name(path))
          : destination;
    }
  }

  record FileContextRename(String path, String destination, boolean overwrite) implements Move {
    @Override
    public Object run(Client client) throws IOException {
      Options.Rename option = overwrite ? Options.Rename.OVERWRITE : Options.Rename.NONE;
      client.context().rename(client.at(path), client.at(destination), option);
      return DONE;
    }

    @Override
    public String target(Tree tree) {
      return destination;
    }
  }

  record SetPermission(String path, FsPermission mode) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      client.files().setPermission(client.at(path), mode);
      return DONE;
    }
  }

  /** Also reads the time back, because no other comparison includes times. */
  record SetTimes(String path, long modifiedMillis) implements Call {
    @Override
    public Object run(Client client) throws IOException {
      client.files().setTimes(client.at(path), modifiedMillis, -1);
      long actual = client.files().getFileStatus(client.at(path)).getModificationTime();
      return actual == modifiedMillis ? DONE : "ignored";
    }
  }
}
