package io.cadastre.stores.differential;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;

/** One side of the comparison: Hadoop's two file APIs, and the root of that side's tree. */
record Client(FileSystem files, FileContext context, Path root, boolean hasModes) {
  Path at(String path) {
    return path.isEmpty() ? root : new Path(root, path);
  }

  /** The fields that must be equal on both sides. */
  String describe(FileStatus status) {
    String path = status.getPath().toString().replace(root.toString(), ".");
    return path
        + (status.isDirectory() ? "/" : " length " + status.getLen())
        + (hasModes ? " " + status.getPermission() : "");
  }

  /** Sorted, because Hadoop specifies no order. */
  List<String> describe(FileStatus[] statuses) {
    return Arrays.stream(statuses).map(this::describe).sorted().toList();
  }

  List<String> describe(RemoteIterator<? extends FileStatus> statuses) throws IOException {
    List<FileStatus> all = new ArrayList<>();
    while (statuses.hasNext()) {
      all.add(statuses.next());
    }
    return describe(all.toArray(FileStatus[]::new));
  }
}
