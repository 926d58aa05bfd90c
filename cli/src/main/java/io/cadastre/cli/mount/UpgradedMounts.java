package io.cadastre.cli.mount;

import static io.cadastre.core.config.SyncKeys.USER_FILE_METADATA_LOAD_TYPE;
import static io.cadastre.core.config.SyncKeys.USER_FILE_METADATA_SYNC_INTERVAL;
import static io.cadastre.core.config.SyncKeys.USER_FILE_METADATA_SYNC_SCHEDULE;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.EffectiveProperty;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.Property;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.MetadataLoadType;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.path.NamespacePath;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the mounts that this release syncs differently from the previous one.
 *
 * <p>The masters still run that one and cannot be asked, so this predicts the decision of their
 * {@code MountFreshness} from the mount table and the policies. A test compares the two.
 */
public final class UpgradedMounts {
  private final MetadataClient client;
  private final List<MountEntry> mounts;
  private final PolicyTable policies;

  /**
   * @param exact whether the mount becomes exact. Otherwise it caches by other settings than before
   */
  public record Change(MountEntry mount, boolean exact, String reason) {}

  private UpgradedMounts(MetadataClient client) {
    this.client = client;
    mounts = client.listMountStates().value().getMountsList();
    policies =
        PolicyTable.of(
            client.listPolicies("").value().getPoliciesList().stream()
                .collect(
                    Collectors.toMap(
                        policy -> NamespacePath.of(policy.getPath()),
                        policy ->
                            policy.getPropertiesList().stream()
                                .collect(Collectors.toMap(Property::getKey, Property::getValue)))));
  }

  public static List<Change> of(MetadataClient client) {
    UpgradedMounts all = new UpgradedMounts(client);
    return all.mounts.stream().flatMap(mount -> all.change(mount).stream()).toList();
  }

  private Optional<Change> change(MountEntry mount) {
    NamespacePath path = NamespacePath.of(mount.getPath());
    NamespacePath outermost = outermost(path);
    Map<String, String> settings = inherited(outermost.parent());
    settings.putAll(policies.on(path));
    Optional<String> exactBecause = whyExact(mount, settings);
    Optional<String> lost = lostPolicy(path, outermost, settings);
    if (exactBecause.isEmpty()) {
      return lost.map(reason -> new Change(mount, false, reason));
    }
    return wasExact(path, settings)
        ? Optional.empty()
        : Optional.of(new Change(mount, true, lost.orElse(exactBecause.get())));
  }

  private NamespacePath outermost(NamespacePath path) {
    return mounts.stream()
        .map(mount -> NamespacePath.of(mount.getPath()))
        .filter(mount -> mount.isPrefixOf(path))
        .min(Comparator.comparingInt(NamespacePath::depth))
        .orElseThrow();
  }

  /** What the policies outside all mounts and the master's configuration set explicitly. */
  private Map<String, String> inherited(NamespacePath outside) {
    Map<String, String> settings = new HashMap<>();
    for (EffectiveProperty property :
        client.effectivePolicy(outside.toString()).value().getPropertiesList()) {
      // A master that was upgraded already also reports implied values.
      String origin = property.getOrigin();
      if (origin.matches("(?s)(policy|master:) .*") && !origin.equals(MountText.DEFAULT_ORIGIN)) {
        settings.put(property.getKey(), property.getValue());
      }
    }
    return settings;
  }

  /** Empty if the mount caches in 0.6.0. */
  private static Optional<String> whyExact(MountEntry mount, Map<String, String> settings) {
    Optional<Duration> interval = value(settings, USER_FILE_METADATA_SYNC_INTERVAL);
    if (interval.isPresent() && !interval.get().isNegative()) {
      return interval.filter(Duration::isZero).map(zero -> "its interval is 0");
    }
    boolean neverExpires =
        interval.isPresent()
            || value(settings, USER_FILE_METADATA_LOAD_TYPE)
                .equals(Optional.of(MetadataLoadType.NEVER));
    if (!neverExpires
        && value(settings, USER_FILE_METADATA_SYNC_SCHEDULE)
            .filter(period -> period.toMillis() > 0)
            .isPresent()) {
      return Optional.empty();
    }
    if (mount.hasEvents()) {
      String state = mount.getEvents().getState();
      if (!state.equals("working")) {
        return Optional.of("its store events are " + state);
      }
      return Optional.of("the events of HDFS keep it exact")
          .filter(_ -> !neverExpires && mount.getStoreUri().startsWith("hdfs:"));
    }
    return neverExpires ? Optional.empty() : Optional.of("no cache was chosen");
  }

  private boolean wasExact(NamespacePath path, Map<String, String> settings) {
    Map<String, String> before = new HashMap<>(settings);
    String key = USER_FILE_METADATA_SYNC_INTERVAL.name();
    policies.effective(path, key).ifPresent(policy -> before.put(key, policy.value()));
    return value(before, USER_FILE_METADATA_SYNC_INTERVAL).filter(Duration::isZero).isPresent();
  }

  /** Names a policy of an outer mount that has applied, unless the mount has its own interval. */
  private Optional<String> lostPolicy(
      NamespacePath path, NamespacePath outermost, Map<String, String> settings) {
    if (policies.on(path).containsKey(USER_FILE_METADATA_SYNC_INTERVAL.name())) {
      return Optional.empty();
    }
    return Stream.of(
            USER_FILE_METADATA_SYNC_INTERVAL,
            USER_FILE_METADATA_LOAD_TYPE,
            USER_FILE_METADATA_SYNC_SCHEDULE)
        .flatMap(key ->
            policies
                .effective(path, key.name())
                .filter(policy -> !policy.value().equals(settings.get(key.name())))
                .stream())
        .map(PolicyTable.Effective::origin)
        .filter(origin -> outermost.isPrefixOf(origin) && !origin.equals(path))
        .findFirst()
        .map(origin -> "the policy of " + origin + " no longer reaches it");
  }

  private static <T> Optional<T> value(Map<String, String> settings, ConfigKey<T> key) {
    return Optional.ofNullable(settings.get(key.name()))
        .map(text -> key.parse(key.fromStored(text), "the cluster"));
  }
}
