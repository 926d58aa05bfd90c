package io.cadastre.ufs.azure;

import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.objects.WebhookEvents;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.CommonChecks;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.StoreTraits.SilentChange;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import java.util.Optional;
import java.util.Set;

/**
 * Opens `abfs://` and `abfss://`. The masters use TLS for both, unless an option names an endpoint.
 */
public final class AzureUnderFileSystemFactory implements UnderFileSystemFactory {
  /** Called by {@link java.util.ServiceLoader}. */
  public AzureUnderFileSystemFactory() {}

  @Override
  public Set<String> schemes() {
    return Set.of("abfs", "abfss");
  }

  @Override
  public StoreKind kind() {
    return StoreKind.OBJECT_STORE;
  }

  @Override
  public Set<String> secretOptions() {
    return Set.of(AzureOptions.ACCOUNT_KEY, AzureOptions.SAS_TOKEN);
  }

  @Override
  public StoreTraits traits(UfsLocation location) {
    return new StoreTraits(
        kind(),
        Container.PAGE_BLOBS,
        secretOptions(),
        Set.of(SilentChange.UPDATE, SilentChange.UNDELETE));
  }

  @Override
  public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
    return new AzureUnderFileSystem(container(location, settings), settings.listingPageEntries());
  }

  @Override
  public Optional<StoreEvents> openEvents(UfsLocation uri, UfsSettings settings) {
    ContainerLocation location = ContainerLocation.of(uri);
    EventGrid sender = new EventGrid(location, AzureOptions.of(location, settings));
    return hasWebhook(settings) ? Optional.of(new WebhookEvents(sender)) : Optional.empty();
  }

  private static boolean hasWebhook(UfsSettings settings) {
    return settings.option(MountOption.AZURE_WEBHOOK_SECRET).isPresent();
  }

  @Override
  public void check(UfsLocation location, UfsSettings settings, CheckRun run) {
    Container container = container(location, settings);
    try (UnderFileSystem store =
        new AzureUnderFileSystem(container, settings.listingPageEntries())) {
      new AzureChecks(container, store, run).runAll(hasWebhook(settings));
    }
    CommonChecks.events(this, location, settings, run);
  }

  private static Container container(UfsLocation uri, UfsSettings settings) {
    ContainerLocation location = ContainerLocation.of(uri);
    AzureOptions options = AzureOptions.of(location, settings);
    BlobService service =
        new BlobService(location, options, settings.sent(), BoundedExchange::exchange);
    return options.isHierarchical()
        ? new HierarchicalContainer(service)
        : new FlatContainer(service);
  }

  /** Keeps the scheme and the service in the host, because they select the clients' protocol. */
  @Override
  public UfsLocation canonical(UfsLocation location) {
    return ContainerLocation.of(location).uri();
  }
}
