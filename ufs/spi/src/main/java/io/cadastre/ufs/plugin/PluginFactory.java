package io.cadastre.ufs.plugin;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.decorate.ContextLoader;
import io.cadastre.ufs.decorate.ContextLoaderEvents;
import io.cadastre.ufs.decorate.ContextLoaderFiles;
import io.cadastre.ufs.decorate.ContextLoaderUnderFileSystem;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import java.io.IOException;
import java.net.URLClassLoader;
import java.util.Iterator;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands for the factory of a plug-in, and loads it when it is first needed. What was loaded stays
 * for the life of the process; a plug-in that could not be loaded is tried again at the next use.
 * Thread-safe.
 */
final class PluginFactory implements UnderFileSystemFactory {
  private static final Logger LOG = LoggerFactory.getLogger(PluginFactory.class);

  private final StorePlugin plugin;
  private final ClassLoader shared;
  // Guarded by this, written once.
  private Loaded loaded;

  private record Loaded(UnderFileSystemFactory factory, ClassLoader loader) {}

  PluginFactory(StorePlugin plugin, ClassLoader shared) {
    this.plugin = plugin;
    this.shared = shared;
  }

  @Override
  public Set<String> schemes() {
    return plugin.schemes();
  }

  @Override
  public Set<String> secretOptions() {
    return plugin.secrets();
  }

  /**
   * As the plug-in's own.
   *
   * @throws MetadataException STORE_REFUSED too, if the plug-in cannot be loaded
   */
  @Override
  public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
    Loaded found = load();
    UnderFileSystem store =
        ContextLoader.within(
            found.loader, () -> linked(() -> found.factory.create(location, settings)));
    return new ContextLoaderUnderFileSystem(store, found.loader);
  }

  /** As {@link #create}. */
  @Override
  public UfsFiles openFiles(UfsLocation location, UfsSettings settings) {
    Loaded found = load();
    UfsFiles files =
        ContextLoader.within(
            found.loader, () -> linked(() -> found.factory.openFiles(location, settings)));
    return new ContextLoaderFiles(files, found.loader);
  }

  /** As {@link #create}. */
  @Override
  public Optional<StoreEvents> openEvents(UfsLocation location, UfsSettings settings) {
    Loaded found = load();
    return ContextLoader.within(
            found.loader, () -> linked(() -> found.factory.openEvents(location, settings)))
        .map(events -> new ContextLoaderEvents(events, found.loader));
  }

  @Override
  public void check(UfsLocation location, UfsSettings settings, CheckRun run) {
    Loaded found = load();
    ContextLoader.within(found.loader, () -> found.factory.check(location, settings, run));
  }

  @Override
  public Optional<String> accessPolicy(
      UfsLocation location, UfsSettings settings, boolean writable) {
    Loaded found = load();
    return ContextLoader.within(
        found.loader, () -> linked(() -> found.factory.accessPolicy(location, settings, writable)));
  }

  @Override
  public StoreTraits traits(UfsLocation location) {
    return load().factory.traits(location);
  }

  @Override
  public StoreKind kind() {
    return load().factory.kind();
  }

  @Override
  public Optional<String> contentOf(String fingerprint) {
    return load().factory.contentOf(fingerprint);
  }

  @Override
  public UfsLocation canonical(UfsLocation location) {
    Loaded found = load();
    return ContextLoader.within(
        found.loader, () -> linked(() -> found.factory.canonical(location)));
  }

  private synchronized Loaded load() {
    if (loaded == null) {
      loaded = loadNow();
      LOG.info("Loaded the store plugin {} from {}", plugin.name(), plugin.directory());
    }
    return loaded;
  }

  @SuppressWarnings("resource") // Open for as long as its classes are in use, which is for ever.
  private Loaded loadNow() {
    URLClassLoader loader;
    try {
      loader = new URLClassLoader("store-" + plugin.name(), plugin.jars(), shared);
    } catch (IOException e) {
      throw unusable("its directory cannot be read: " + e.getMessage(), e);
    }
    try {
      UnderFileSystemFactory factory =
          ContextLoader.within(loader, () -> linked(() -> onlyProvider(loader)));
      if (!factory.schemes().equals(plugin.schemes())) {
        throw unusable(
            "it serves " + factory.schemes() + ", but its description declares " + plugin.schemes(),
            null);
      }
      if (!plugin.secrets().containsAll(factory.secretOptions())) {
        throw unusable(
            "its secret options are "
                + factory.secretOptions()
                + ", but its description declares "
                + plugin.secrets(),
            null);
      }
      return new Loaded(factory, loader);
    } catch (MetadataException e) {
      close(loader);
      throw e;
    }
  }

  private UnderFileSystemFactory onlyProvider(ClassLoader loader) {
    Iterator<UnderFileSystemFactory> found =
        ServiceLoader.load(UnderFileSystemFactory.class, loader).iterator();
    if (!found.hasNext()) {
      throw unusable("it contains no store implementation", null);
    }
    UnderFileSystemFactory factory = found.next();
    if (found.hasNext()) {
      throw unusable("it contains more than one store implementation", null);
    }
    return factory;
  }

  /**
   * A library that is missing or does not fit is the installation's fault and not a defect here.
   */
  private <T> T linked(Supplier<T> call) {
    try {
      return call.get();
    } catch (LinkageError | ServiceConfigurationError e) {
      throw unusable("its classes cannot be loaded: " + e, e);
    }
  }

  private MetadataException unusable(String why, Throwable cause) {
    return new MetadataException(
            ErrorCode.STORE_REFUSED,
            "The store plugin '" + plugin.name() + "' cannot be used: " + why,
            cause)
        .with("directory", plugin.directory());
  }

  private static void close(URLClassLoader loader) {
    try {
      loader.close();
    } catch (IOException e) {
      LOG.debug("A class loader could not be closed", e);
    }
  }

  /** For messages. */
  @Override
  public String toString() {
    return plugin.directory().toString();
  }
}
