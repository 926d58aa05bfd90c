package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.buffer.SpillQueue;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.UfsStatus;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The format of a held removal in a spill file.
 *
 * @param any any path on the mount that the removals belong to
 */
record DeleteCodec(SyncTarget any) implements SpillQueue.Codec<Pending> {
  @Override
  public void write(DataOutputStream out, Pending removal) throws IOException {
    out.writeUTF(removal.directory().path().toString());
    out.writeLong(removal.directoryId());
    out.writeLong(removal.listingIndex());
    out.writeByte(removal.source().ordinal());
    out.writeUTF(removal.decision().name());
    out.writeLong(removal.decision().inodeId());
    out.writeBoolean(removal.decision() instanceof SyncDecision.Replace);
    if (removal.decision() instanceof SyncDecision.Replace replace) {
      UfsStatus status = replace.status();
      out.writeByte(status.kind().ordinal());
      out.writeLong(status.size());
      out.writeLong(status.mtimeMillis());
      out.writeUTF(status.owner());
      out.writeUTF(status.group());
      out.writeInt(status.mode());
      out.writeUTF(status.fingerprint());
      out.writeUTF(status.linkTarget());
      InodeAcls.stored(status.acl()).writeDelimitedTo(out);
      out.writeUTF(status.contentId());
    } else {
      out.writeBoolean(((SyncDecision.Delete) removal.decision()).directory());
    }
  }

  @Override
  public Pending read(DataInputStream in) throws IOException {
    SyncTarget directory = any.at(NamespacePath.of(in.readUTF()));
    long directoryId = in.readLong();
    long listingIndex = in.readLong();
    Pending.Source source = Pending.Source.values()[in.readByte()];
    String name = in.readUTF();
    long inodeId = in.readLong();
    SyncDecision decision =
        in.readBoolean()
            ? new SyncDecision.Replace(status(in, name), inodeId, true)
            : new SyncDecision.Delete(name, inodeId, in.readBoolean());
    return new Pending(directory, directoryId, decision, listingIndex, source);
  }

  private static UfsStatus status(DataInputStream in, String name) throws IOException {
    return new UfsStatus(
        name,
        UfsStatus.Kind.values()[in.readByte()],
        in.readLong(),
        in.readLong(),
        in.readUTF(),
        in.readUTF(),
        in.readInt(),
        in.readUTF(),
        in.readUTF(),
        InodeAcls.of(InodeAcl.parseDelimitedFrom(in)),
        in.readUTF());
  }
}
