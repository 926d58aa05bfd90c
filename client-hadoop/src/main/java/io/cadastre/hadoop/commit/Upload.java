package io.cadastre.hadoop.commit;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** An open multipart upload of one file. Its handles are those of the store's file system. */
final class Upload {
  /** Unique within its job. */
  final String id;

  /** The file's path relative to the job's output. */
  final String name;

  final byte[] handle;

  /** Empty until the file is closed, as is the ETag. */
  final List<byte[]> parts;

  /** What S3 gives the completed object; empty if that is unknown. */
  final String etag;

  Upload(String id, String name, byte[] handle) {
    this(id, name, handle, Collections.emptyList(), "");
  }

  private Upload(String id, String name, byte[] handle, List<byte[]> parts, String etag) {
    this.id = id;
    this.name = name;
    this.handle = handle;
    this.parts = parts;
    this.etag = etag;
  }

  Upload withParts(List<byte[]> all, String expectedEtag) {
    return new Upload(id, name, handle, all, expectedEtag);
  }

  void write(DataOutput out) throws IOException {
    out.writeUTF(id);
    out.writeUTF(name);
    out.writeUTF(etag);
    writeBytes(out, handle);
    out.writeInt(parts.size());
    for (byte[] part : parts) {
      writeBytes(out, part);
    }
  }

  static Upload read(DataInput in) throws IOException {
    String id = in.readUTF();
    String name = in.readUTF();
    String etag = in.readUTF();
    byte[] handle = readBytes(in);
    List<byte[]> parts = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      parts.add(readBytes(in));
    }
    return new Upload(id, name, handle, parts, etag);
  }

  private static void writeBytes(DataOutput out, byte[] bytes) throws IOException {
    out.writeChar(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInput in) throws IOException {
    byte[] bytes = new byte[in.readChar()];
    in.readFully(bytes);
    return bytes;
  }
}
