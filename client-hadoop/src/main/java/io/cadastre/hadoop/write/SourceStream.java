package io.cadastre.hadoop.write;

import java.io.EOFException;
import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSInputStream;

/** The source of a copy. It fails if the file ends early, which would pass for a complete copy. */
final class SourceStream extends FSInputStream {
  private final FSDataInputStream in;
  private final Object path;
  private final long length;
  private volatile boolean open = true;

  SourceStream(FSDataInputStream in, Object path, long length) {
    this.in = in;
    this.path = path;
    this.length = length;
  }

  boolean isOpen() {
    return open;
  }

  private int checked(int result) throws IOException {
    if (result < 0 && in.getPos() < length) {
      throw new EOFException(
          path
              + " was truncated during its copy, which ended after "
              + in.getPos()
              + " of "
              + length
              + " bytes. Another program has written it, or the target is the same file");
    }
    return result;
  }

  @Override
  public int read() throws IOException {
    return checked(in.read());
  }

  @Override
  public int read(byte[] buffer, int offset, int count) throws IOException {
    return checked(in.read(buffer, offset, count));
  }

  @Override
  public void seek(long position) throws IOException {
    in.seek(position);
  }

  @Override
  public long getPos() throws IOException {
    return in.getPos();
  }

  @Override
  public boolean seekToNewSource(long position) throws IOException {
    return in.seekToNewSource(position);
  }

  @Override
  public void close() throws IOException {
    open = false;
    in.close();
  }
}
