package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.store.Stores;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.hadoop.fs.BBPartHandle;
import org.apache.hadoop.fs.BBUploadHandle;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.MultipartUploader;
import org.apache.hadoop.fs.PartHandle;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UploadHandle;
import org.apache.hadoop.io.MD5Hash;
import org.apache.hadoop.util.functional.FutureIO;

/** The multipart uploads below one directory of a bucket, through s3a. Thread-safe; blocks. */
final class Uploader {
  /** Hadoop 3.4.2 has added the parameter `isLastPart`, and has removed the method without it. */
  private static final Method PUT_PART =
      Arrays.stream(MultipartUploader.class.getMethods())
          .filter(method -> method.getName().equals("putPart"))
          .findFirst()
          .orElseThrow(() -> new NoSuchMethodError("MultipartUploader.putPart"));

  private static final int PARAMETERS_WITH_LAST_PART = 6;

  /** Begins a part's handle; see {@code S3AMultipartUploader.PartHandlePayload}. */
  private static final String PART_HEADER = "S3A-part01";

  private final FileSystem store;
  private final Path directory;

  /** That of s3a holds no resources, so nobody closes it. */
  private final MultipartUploader uploads;

  Uploader(FileSystem store, Path directory) throws IOException {
    this.store = Stores.unwrapped(store);
    this.directory = directory;
    this.uploads = this.store.createMultipartUploader(directory).build();
  }

  /** False with client-side encryption, and if the engine has turned multipart uploads off. */
  static boolean isSupported(FileSystem store, Path directory) throws IOException {
    FileSystem inner = Stores.unwrapped(store);
    return inner.hasPathCapability(directory, CommonPathCapabilities.FS_MULTIPART_UPLOADER)
        && inner.getConf().getBoolean("fs.s3a.multipart.uploads.enabled", true);
  }

  /** The engine's setting for this bucket; empty for AWS. */
  String endpoint() {
    return store.getConf().getTrimmed("fs.s3a.endpoint", "").replaceAll("/+$", "");
  }

  Path placeOf(String name) {
    return Stores.below(directory, name);
  }

  private static UploadHandle handleOf(Upload upload) {
    return BBUploadHandle.from(ByteBuffer.wrap(upload.handle));
  }

  Upload start(String id, String name) throws IOException {
    return new Upload(
        id, name, FutureIO.awaitFuture(uploads.startUpload(placeOf(name))).toByteArray());
  }

  /**
   * Returns the handle of the part.
   *
   * @param number from 1
   */
  byte[] putPart(Upload upload, int number, boolean last, byte[] bytes, int length)
      throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(bytes, 0, length);
    Path place = placeOf(upload.name);
    try {
      Object sent =
          PUT_PART.getParameterCount() == PARAMETERS_WITH_LAST_PART
              ? PUT_PART.invoke(uploads, handleOf(upload), number, last, place, in, (long) length)
              : PUT_PART.invoke(uploads, handleOf(upload), number, place, in, (long) length);
      return ((PartHandle) FutureIO.awaitFuture((Future<?>) sent)).toByteArray();
    } catch (InvocationTargetException e) {
      throw new IOException("Cannot upload " + place + ": " + e.getCause(), e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * The ETag of an object with these parts: the MD5 of the parts' ETags. Those differ from the MD5
   * of the bytes if the store encrypts them, so they come from s3a's handles. Empty if a handle or
   * an ETag has another form.
   */
  static String etagOf(List<byte[]> parts) {
    MessageDigest all = MD5Hash.getDigester();
    for (byte[] part : parts) {
      try (DataInputStream handle = new DataInputStream(new ByteArrayInputStream(part))) {
        if (!handle.readUTF().equals(PART_HEADER)) {
          return "";
        }
        handle.readUTF(); // The path
        handle.readUTF(); // The upload's id
        handle.skipBytes(Integer.BYTES + Long.BYTES); // The part's number and length
        String etag = handle.readUTF().replace("\"", "");
        if (!etag.matches("\\p{XDigit}{32}")) {
          return "";
        }
        all.update(new MD5Hash(etag).getDigest());
      } catch (IOException e) {
        return "";
      }
    }
    return new MD5Hash(all.digest()) + "-" + parts.size();
  }

  /** Publishes the object. */
  void complete(Upload upload) throws IOException {
    Map<Integer, PartHandle> parts = new TreeMap<>();
    for (byte[] part : upload.parts) {
      parts.put(parts.size() + 1, BBPartHandle.from(ByteBuffer.wrap(part)));
    }
    try {
      FutureIO.awaitFuture(uploads.complete(handleOf(upload), placeOf(upload.name), parts));
    } catch (FileNotFoundException e) {
      // s3a repeats a request whose response was lost, and then does not find the upload.
      if (!isPublished(upload)) {
        throw new IOException(
            "The upload of "
                + placeOf(upload.name)
                + " is gone. A lifecycle rule or another program, such as a committer of s3a, may"
                + " have aborted it",
            e);
      }
    }
  }

  private boolean isPublished(Upload upload) throws IOException {
    try {
      FileStatus object = store.getFileStatus(placeOf(upload.name));
      String etag = object instanceof EtagSource ? ((EtagSource) object).getEtag() : null;
      return etag != null && etag.replace("\"", "").equals(upload.etag);
    } catch (FileNotFoundException e) {
      return false;
    }
  }

  /** Never deletes a published object. */
  void abort(Upload upload) throws IOException {
    try {
      FutureIO.awaitFuture(uploads.abort(handleOf(upload), placeOf(upload.name)));
    } catch (FileNotFoundException e) {
      // The upload has ended. MinIO reports success in that case.
    }
  }
}
