package io.cadastre.ufs.spi;

import io.cadastre.core.error.MetadataException;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The stores that this process can open, by scheme. Immutable; created once at startup. */
public final class UnderFileSystems {
  private final Map<String, UnderFileSystemFactory> factories = new TreeMap<>();

  /** Finds the factories on the class path. */
  public UnderFileSystems() {
    this(UnderFileSystems.class.getClassLoader());
  }

  /** Finds the factories that are visible to a class loader. */
  public UnderFileSystems(ClassLoader loader) {
    this(ServiceLoader.load(UnderFileSystemFactory.class, loader));
  }

  /**
   * Uses exactly the given factories.
   *
   * @throws IllegalStateException if two of them serve the same scheme
   */
  public UnderFileSystems(Iterable<UnderFileSystemFactory> known) {
    for (UnderFileSystemFactory factory : known) {
      for (String scheme : factory.schemes()) {
        UnderFileSystemFactory other = factories.putIfAbsent(scheme, factory);
        if (other != null) {
          throw new IllegalStateException(
              "scheme '"
                  + scheme
                  + "' is served by "
                  + other
                  + " and by "
                  + factory
                  + "; remove one from the installation");
        }
      }
    }
  }

  public Set<String> schemes() {
    return Set.copyOf(factories.keySet());
  }

  /** The options that any of the stores declares as secret. Loads no plug-in. */
  public Set<String> secretOptions() {
    return factories.values().stream()
        .flatMap(factory -> factory.secretOptions().stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Opens the store at a URI.
   *
   * @throws MetadataException INVALID_ARGUMENT for a URI, scheme or option that is not known
   */
  public UnderFileSystem open(String uri, UfsSettings settings) {
    UfsLocation location = UfsLocation.parse(uri);
    return factory(location).create(location, settings);
  }

  /** Opens the store at a URI with default limits. */
  public UnderFileSystem open(String uri, Map<String, String> options) {
    return open(uri, UfsSettings.of(options));
  }

  /**
   * Opens a URI for Cadastre's own small files.
   *
   * @throws MetadataException INVALID_ARGUMENT for an unknown URI, scheme or option; UNSUPPORTED if
   *     the store cannot hold such files
   */
  public UfsFiles openFiles(String uri, UfsSettings settings) {
    UfsLocation location = UfsLocation.parse(uri);
    return factory(location).openFiles(location, settings);
  }

  /**
   * Opens the source of change events below a URI, if the settings configure one.
   *
   * @throws MetadataException INVALID_ARGUMENT for an unknown URI, scheme or option
   */
  public Optional<StoreEvents> openEvents(String uri, UfsSettings settings) {
    UfsLocation location = UfsLocation.parse(uri);
    return factory(location).openEvents(location, settings);
  }

  /** See {@link UnderFileSystemFactory#check}. */
  public void check(String uri, UfsSettings settings, CheckRun run) {
    UfsLocation location = UfsLocation.parse(uri);
    factory(location).check(location, settings, run);
  }

  /** See {@link UnderFileSystemFactory#accessPolicy}. */
  public Optional<String> accessPolicy(String uri, UfsSettings settings, boolean writable) {
    UfsLocation location = UfsLocation.parse(uri);
    return factory(location).accessPolicy(location, settings, writable);
  }

  /**
   * Returns the canonical location of a URI, for use with {@link UfsLocation#intersects}. May block
   * on a request to the store.
   */
  public UfsLocation canonical(String uri) {
    UfsLocation location = UfsLocation.parse(uri);
    return factory(location).canonical(location);
  }

  /** See {@link UnderFileSystemFactory#kind}. */
  public StoreKind kind(String uri) {
    return traits(uri).kind();
  }

  /** See {@link UnderFileSystemFactory#traits}. */
  public StoreTraits traits(String uri) {
    UfsLocation location = UfsLocation.parse(uri);
    return factory(location).traits(location);
  }

  /** See {@link UnderFileSystemFactory#contentOf}. */
  public Optional<String> contentOf(String uri, String fingerprint) {
    return factory(UfsLocation.parse(uri)).contentOf(fingerprint);
  }

  private UnderFileSystemFactory factory(UfsLocation location) {
    UnderFileSystemFactory factory = factories.get(location.scheme());
    if (factory == null && location.isAzure() && factories.containsKey("abfss")) {
      throw MetadataException.invalid(
          "store URI",
          "the scheme '"
              + location.scheme()
              + "' is not supported; mount Azure Blob Storage as abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PATH");
    }
    if (factory == null) {
      throw MetadataException.invalid(
          "store URI",
          "no store plugin for the scheme '"
              + location.scheme()
              + "' is installed; "
              + (factories.isEmpty()
                  ? "no plugins are installed"
                  : "installed: " + String.join(", ", factories.keySet()))
              + (factories.containsKey("s3") ? throughS3(location.scheme()) : ""));
    }
    return factory;
  }

  /** A clause for the schemes by which other programs name a store that has an S3 interface. */
  private static String throughS3(String scheme) {
    return switch (scheme) {
      case "gs", "gcs" ->
          ". Mount Google Cloud Storage read-only as s3://BUCKET/PATH, with the option s3.endpoint=https://storage.googleapis.com";
      case "ofs", "o3fs" ->
          ". Mount Ozone as s3://BUCKET/PATH, with the URL of its S3 gateway in the option s3.endpoint";
      default -> "";
    };
  }
}
