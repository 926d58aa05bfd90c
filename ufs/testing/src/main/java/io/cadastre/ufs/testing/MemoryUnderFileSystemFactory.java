package io.cadastre.ufs.testing;

import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import java.util.Optional;
import java.util.Set;

/**
 * Opens `memory://name/path`. Knows the option `secret`, which it ignores, to test secrets with,
 * and `memory.events`, by which it tells what {@link MemoryEvents} is told.
 */
public final class MemoryUnderFileSystemFactory implements UnderFileSystemFactory {
  static final String SCHEME = "memory";

  /** Whether the store tells of its changes: `true`. */
  public static final String EVENTS = "memory.events";

  /** Called by {@link java.util.ServiceLoader}. */
  public MemoryUnderFileSystemFactory() {}

  @Override
  public Set<String> schemes() {
    return Set.of(SCHEME);
  }

  @Override
  public StoreTraits traits(UfsLocation location) {
    return MemoryStore.traitsOf(location.authority())
        .orElseGet(() -> UnderFileSystemFactory.super.traits(location));
  }

  @Override
  public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
    settings.checkOptions(SCHEME, Set.of("secret", EVENTS));
    if (location.authority().isEmpty()) {
      throw MetadataException.invalid("store URI", "has no name; expected memory://name/");
    }
    return new MemoryUnderFileSystem(
        MemoryStore.named(location.authority()), location, settings.listingPageEntries());
  }

  @Override
  public Optional<StoreEvents> openEvents(UfsLocation location, UfsSettings settings) {
    return settings
        .option(EVENTS)
        .filter("true"::equals)
        .map(asked -> MemoryStore.named(location.authority()).events().open());
  }

  @Override
  public Optional<String> contentOf(String fingerprint) {
    return Optional.of(Node.content(fingerprint));
  }
}
