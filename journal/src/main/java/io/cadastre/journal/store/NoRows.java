package io.cadastre.journal.store;

/** Cursor over a family that the store does not have yet. */
final class NoRows implements RowCursor {
  @Override
  public boolean valid() {
    return false;
  }

  @Override
  public byte[] key() {
    throw new IllegalStateException("the cursor is not positioned on a row");
  }

  @Override
  public byte[] value() {
    return key();
  }

  @Override
  public void next() {}

  @Override
  public void seek(byte[] key) {}

  @Override
  public void close() {}
}
