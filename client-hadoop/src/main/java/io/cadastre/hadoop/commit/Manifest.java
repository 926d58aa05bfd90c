package io.cadastre.hadoop.commit;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** The output of a task attempt, which the namespace stores as compressed text. */
final class Manifest {
  /** A later client must read this format, because it may abort the jobs of this one. */
  private static final int FORMAT = 1;

  static final Manifest EMPTY = new Manifest(Collections.emptyList(), Collections.emptyList());

  final List<Upload> uploads;

  /** Those without a file, relative to the job's output. */
  final List<String> directories;

  Manifest(List<Upload> uploads, List<String> directories) {
    this.uploads = uploads;
    this.directories = directories;
  }

  boolean isEmpty() {
    return uploads.isEmpty() && directories.isEmpty();
  }

  String encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes)))) {
      out.writeByte(FORMAT);
      out.writeInt(uploads.size());
      for (Upload upload : uploads) {
        upload.write(out);
      }
      out.writeInt(directories.size());
      for (String directory : directories) {
        out.writeUTF(directory);
      }
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  static Manifest decode(String text) throws IOException {
    byte[] bytes = Base64.getDecoder().decode(text);
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(bytes))))) {
      if (in.readByte() != FORMAT) {
        throw new IOException("A later release of Cadastre's Hadoop client has written this job");
      }
      List<Upload> uploads = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        uploads.add(Upload.read(in));
      }
      List<String> directories = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        directories.add(in.readUTF());
      }
      return new Manifest(uploads, directories);
    }
  }
}
