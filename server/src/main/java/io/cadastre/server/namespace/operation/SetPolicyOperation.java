package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.Property;
import io.cadastre.core.api.proto.SetPolicy;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutPolicy;
import io.cadastre.journal.record.proto.StoreOption;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.lock.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sets properties on a path, for it and everything below. The path need not exist yet. */
public final class SetPolicyOperation implements Operation {
  static final ConfigKey<Duration> INTERVAL = ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL;

  private final NamespacePath path;
  private final MountFreshness freshness;
  private final Map<String, String> properties;

  public SetPolicyOperation(SetPolicy request, MountFreshness freshness) {
    this.freshness = freshness;
    this.path = NamespacePath.of(request.getPath());
    this.properties = checked(path, request.getPropertiesList());
  }

  /**
   * The properties as they are stored.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  private static Map<String, String> checked(NamespacePath path, List<Property> given) {
    Map<String, String> properties = new TreeMap<>();
    if (given.isEmpty()) {
      throw MetadataException.invalid("properties", "expected at least one KEY=VALUE");
    }
    for (Property property : given) {
      ConfigKey<?> key = ConfigKeys.require(property.getKey(), ConfigScope.POLICY);
      key.parse(property.getValue(), "policy " + path);
      // Every member of the cluster reads it, also one of another release.
      properties.put(key.name(), key.plain(property.getValue()));
    }
    return properties;
  }

  /** Like {@link #checked}, for the properties in a backup of any release. */
  static Map<String, String> restored(NamespacePath path, List<Property> stored) {
    List<Property> current = new ArrayList<>();
    for (Property property : stored) {
      ConfigKey<?> key = ConfigKeys.require(property.getKey(), ConfigScope.POLICY);
      current.add(property.toBuilder().setValue(key.fromStored(property.getValue())).build());
    }
    return checked(path, current);
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrite(path);
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "set policies");
    Map<String, String> merged = new TreeMap<>(context.view().policies().on(path));
    merged.putAll(properties);
    List<JournalRecord> records = new ArrayList<>(List.of(Records.of(row(path, merged))));
    records.addAll(startOfCache(context, freshness, path, properties.get(INTERVAL.name())));
    return new Plan.Commit(records, Done.newBuilder().setChanged(true).build());
  }

  /**
   * Invalidates a subtree that no longer expires. Its entries may already be out of date, and
   * nobody would report those changes.
   *
   * @param interval the path's new one; null if no policy sets one
   */
  static List<JournalRecord> startOfCache(
      PlanContext context, MountFreshness freshness, NamespacePath path, String interval) {
    AppliedView view = context.view();
    boolean starts =
        isUnlimited(interval)
            && freshness.choice(view, path).intervalMillis() != MountFreshness.UNLIMITED
            && (view.mounts().resolve(path).isPresent() || view.mounts().holdsMountBelow(path));
    if (!starts) {
      return List.of();
    }
    // Of an empty directory, only the listing can be out of date.
    return context
        .resolver()
        .resolveUnlessBelowFile(view, path, context.caller())
        .filter(found -> found.isDirectory() && InodeRow.childCount(found.row()) == 0)
        .map(empty -> EvidenceRule.outdatedListing(empty.id()))
        .orElseGet(() -> List.of(Invalidations.ofPath(view, path)));
  }

  /** Null if no policy sets it. */
  static String intervalOf(AppliedView view, NamespacePath path) {
    return MountFreshness.policy(view, path, INTERVAL).map(policy -> policy.value()).orElse(null);
  }

  private static boolean isUnlimited(String interval) {
    return interval != null && INTERVAL.parse(interval, "policy").isNegative();
  }

  static PutPolicy row(NamespacePath path, Map<String, String> properties) {
    PutPolicy.Builder row = PutPolicy.newBuilder().setPath(path.toString());
    new TreeMap<>(properties)
        .forEach((key, value) ->
            row.addProperties(StoreOption.newBuilder().setName(key).setValue(value)));
    return row.build();
  }
}
