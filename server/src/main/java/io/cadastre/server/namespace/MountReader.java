package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountEntry.StoreKind;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.sync.event.EventStanding;
import io.cadastre.ufs.spi.SecretOptions;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsLocation;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Turns the mount table into what callers get: secrets hidden. Stateless. */
final class MountReader {
  private MountReader() {}

  static MountTable table(AppliedView view) {
    MountTable.Builder table = MountTable.newBuilder();
    List<EventStanding> events = EventStanding.all(view);
    view.mounts().all().forEach(mount -> table.addMounts(entry(view, mount, events)));
    return table.build();
  }

  private static MountEntry entry(AppliedView view, MountPoint mount, List<EventStanding> events) {
    PutMount stored = view.storedMount(mount.mountId());
    MountEntry.Builder entry =
        MountEntry.newBuilder()
            .setPath(mount.path().toString())
            .setStoreUri(mount.storeUri())
            .setWritable(mount.writable())
            .setShared(mount.shared())
            .setMountId(mount.mountId())
            .setStoreType(UfsLocation.parse(mount.storeUri()).scheme())
            .setStoreKind(mount.isBucket() ? StoreKind.OBJECT_STORE : StoreKind.FILE_SYSTEM)
            .setRootIdentity(mount.rootIdentity());
    if (!stored.getPlaceRealm().isEmpty()) {
      entry.setStorePlace(new StorePlace(stored.getPlaceRealm(), stored.getPlacePath()).toString());
    }
    if (mount.inactive()) {
      entry.setCondition(InactiveMounts.condition(mount));
    }
    events.stream()
        .filter(source -> source.serves(mount.mountId()))
        .max(Comparator.comparing(EventStanding::state))
        .ifPresent(source -> add(entry, source));
    mount
        .options()
        .forEach(option ->
            entry.addOptions(
                MountOption.newBuilder()
                    .setName(option.name())
                    .setValue(
                        SecretOptions.isSecret(option.name())
                            ? SecretOptions.HIDDEN
                            : option.value())));
    return entry.build();
  }

  private static void add(MountEntry.Builder entry, EventStanding source) {
    PutEventSource row = source.row();
    entry.setEvents(
        MountEvents.newBuilder()
            .setSource(row.getName())
            .setReadMillis(row.getClusterMillis())
            .setChanges(row.getChanges())
            .setGaps(row.getGaps())
            .setGapMillis(row.getGapMillis())
            .setGapReason(row.getGapReason())
            .setMissed(row.getMissed())
            .setState(source.state().name().toLowerCase(Locale.ROOT))
            .setDeliveredMillis(row.getDeliveredMillis()));
    if (entry.getCondition().isEmpty() && !source.problem().isEmpty()) {
      entry.setCondition("EVENTS: " + source.problem());
    }
  }
}
