package io.cadastre.ufs.spi;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.Optional;
import java.util.Set;

/**
 * Opens stores of some schemes. Found by {@link java.util.ServiceLoader}: it has a public
 * constructor without arguments, keeps no state, and is thread-safe.
 *
 * <p>To add a store, implement {@code UnderFileSystem}, register the factory in META-INF/services,
 * and pass {@code AbstractUnderFileSystemTest}. Report that nothing was changed only if the store's
 * documentation guarantees it. An object store implements {@code ObjectStore}, extends {@code
 * ObjectUnderFileSystem}, and overrides {@code kind}. A store that deletes or renames entry by
 * entry needs {@code step}, or such a change must end within one deadline.
 *
 * <p>Override {@code replace}, {@code impersonating}, {@code supportsImpersonation}, {@code check}
 * and {@code traits} where the defaults do not fit. A secret needs {@code secretOptions}, and
 * {@code secrets=} in store.properties. To hold backups, implement {@code openFiles} with {@code
 * FilesOfStore}, and pass {@code AbstractUfsFilesTest}.
 */
public interface UnderFileSystemFactory {

  /** Returns the schemes that this factory serves, in lower case; never empty. */
  Set<String> schemes();

  /**
   * Returns the kind of this factory's stores. A store that {@linkplain
   * UnderFileSystem#supportsDirectories has real directories} is mounted as a file system in any
   * case. No I/O.
   */
  default StoreKind kind() {
    return StoreKind.FILE_SYSTEM;
  }

  /**
   * Returns the names of the options that hold secrets. A user must pass them as references, and
   * the store gets their values. A plug-in also lists them in its {@code store.properties}, as
   * {@code secrets=A,B}, because a master checks options without loading it.
   */
  default Set<String> secretOptions() {
    return Set.of();
  }

  /**
   * Returns the traits of the store at a location. No I/O. The default has this factory's {@link
   * #kind} and {@link #secretOptions}.
   */
  default StoreTraits traits(UfsLocation location) {
    return StoreTraits.of(kind(), secretOptions());
  }

  /**
   * Opens the store at a location. It must validate all settings, and reject unknown ones. It must
   * not require the store to be reachable, because a master has to start during a store's outage.
   * The name of an option that takes a duration must end with {@code .timeout} or {@code
   * .interval}, because clients warn of a missing unit without loading the store.
   *
   * @throws MetadataException INVALID_ARGUMENT for an invalid option or location
   */
  UnderFileSystem create(UfsLocation location, UfsSettings settings);

  /**
   * Opens a location for Cadastre's own small files. Like {@link #create}, it validates the
   * settings, and does not require the store to be reachable.
   *
   * @throws MetadataException INVALID_ARGUMENT as in {@link #create}; UNSUPPORTED if the store
   *     cannot hold such files
   */
  default UfsFiles openFiles(UfsLocation location, UfsSettings settings) {
    throw new MetadataException(
        ErrorCode.UNSUPPORTED,
        "Stores of type '"
            + location.scheme()
            + "' can be mounted, but cannot be used as a backup repository");
  }

  /**
   * Opens the source of change events for a location, if the settings configure one. Validates the
   * settings like {@link #create}. No I/O.
   *
   * @throws MetadataException INVALID_ARGUMENT as in {@link #create}
   */
  default Optional<StoreEvents> openEvents(UfsLocation location, UfsSettings settings) {
    return Optional.empty();
  }

  /**
   * Tries what a mount of a location will need, and records the findings in the run. Every request
   * to the store must be sent within {@link CheckRun#check}, which bounds its time. A check writes
   * only to paths from {@link CheckRun#claim}, and consumes no event.
   *
   * @throws MetadataException INVALID_ARGUMENT as in {@link #create}
   */
  default void check(UfsLocation location, UfsSettings settings, CheckRun run) {
    try (UnderFileSystem store = create(location, settings)) {
      CommonChecks.tree(store, run);
    }
    CommonChecks.events(this, location, settings, run);
  }

  /**
   * Returns the least access policy that a mount needs, in the store's own format; empty if the
   * store has no such policies. Sends no request to the store.
   *
   * @throws MetadataException INVALID_ARGUMENT as in {@link #create}
   */
  default Optional<String> accessPolicy(
      UfsLocation location, UfsSettings settings, boolean writable) {
    return Optional.empty();
  }

  /**
   * Returns the part of a file's fingerprint that identifies the file and its contents within the
   * store, whatever its names and permissions. Empty if the fingerprint has no such part, as in a
   * bucket, where different objects can have the same one. No I/O.
   */
  default Optional<String> contentOf(String fingerprint) {
    return Optional.empty();
  }

  /**
   * Returns the canonical form of a location, in which it is compared with others. May contact the
   * store, for example to resolve symbolic links. A part that cannot be resolved is left unchanged.
   */
  default UfsLocation canonical(UfsLocation location) {
    return location;
  }
}
