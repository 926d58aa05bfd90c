package io.cadastre.journal.tools;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.store.KeyLayout;

/** A name in a directory, as records address it. */
record Edge(long parentId, ByteString name) {
  static final Edge ROOT = new Edge(InodeRow.ROOT_PARENT_ID, ByteString.EMPTY);

  static Edge ofKey(byte[] key) {
    return new Edge(KeyLayout.parentOf(key), ByteString.copyFrom(KeyLayout.nameBytesOf(key)));
  }

  byte[] key() {
    return KeyLayout.child(parentId, name.toByteArray());
  }
}
