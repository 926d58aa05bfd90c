package io.cadastre.core.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.FileStatusOrBuilder;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.block.BlockBuilder;
import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.block.FrameWriter;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import java.util.List;

/** Converts between rows, statuses and blocks. */
public final class TestBlocks {
  private TestBlocks() {}

  /** A page as a master sends it. Each entry has a frame of its own. */
  public static ListPage.Builder page(FileStatusOrBuilder... entries) {
    ByteString.Output frames = ByteString.newOutput();
    FrameWriter writer = FrameWriter.ofStatuses(frames);
    for (FileStatusOrBuilder entry : entries) {
      writer.write(
          null,
          slice(
              entry instanceof FileStatus.Builder builder ? builder.build() : (FileStatus) entry));
    }
    return ListPage.newBuilder().setBlocks(frames.toByteString()).setBlockEntries(entries.length);
  }

  private static BlockSlice slice(FileStatus status) {
    byte[] row;
    try {
      // The fields that a body lacks stay in it as unknown fields, and so get into the style.
      row =
          InodeRow.encode(
              status.getMtimeMillis(),
              status.getCtimeMillis(),
              InodeBody.parseFrom(status.toByteString()));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
    InodeRow.applyDirectoryDelta(
        row, status.getChildCount(), Long.MIN_VALUE, status.getChangeIndex());
    return new BlockSlice(BlockBuilder.ofOne(status.getName(), row), 0, 1);
  }

  /** The entries of a slice as the Java client gets them. */
  public static List<FileStatus> decoded(BlockSlice slice) {
    ByteString.Output frames = ByteString.newOutput();
    FrameWriter.ofStatuses(frames).write(null, slice);
    return FrameReader.entries(
        ListPage.newBuilder()
            .setBlocks(frames.toByteString())
            .setBlockEntries(slice.size())
            .build());
  }

  /** What a listing must show for a row. */
  public static FileStatus status(String name, byte[] row) {
    FileStatus.Builder status = FileStatus.newBuilder();
    try {
      status.mergeFrom(InodeRow.body(row).toBuilder().clearContentVersion().build().toByteArray());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
    if (InodeRow.hasMtime(row)) {
      status.setMtimeMillis(InodeRow.mtimeMillis(row));
    }
    return status
        .setName(name)
        .setCtimeMillis(InodeRow.ctimeMillis(row))
        .setChildCount(InodeRow.childCount(row))
        .setChangeIndex(InodeRow.changeIndex(row))
        .setSyncedMillis(InodeRow.syncedMillis(row))
        .build();
  }
}
