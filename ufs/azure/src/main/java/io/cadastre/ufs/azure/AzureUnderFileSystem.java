package io.cadastre.ufs.azure;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.objects.ObjectUnderFileSystem;
import io.cadastre.ufs.spi.RootCheck;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A prefix of a container as a read-only store. A file's fingerprint is its size and ETag. Owner,
 * group and mode are not the store's.
 *
 * <p>What the store can do depends on the kind of account, and must be known without a request. So
 * the mount's options state the kind, and {@link #rootIdentity}, which precedes every listing of a
 * mount, verifies it.
 */
final class AzureUnderFileSystem extends ObjectUnderFileSystem {
  /** An account can be upgraded to a hierarchical namespace while it is mounted. */
  private static final Duration VERIFIED_TTL = Duration.ofSeconds(30);

  private static final int MAX_IDENTITY_LENGTH = 512;

  static final String READ_ONLY =
      "Azure Blob Storage can only be mounted read-only, because Cadastre does not create, rename or delete blobs."
          + " Write with Azure's own tools or drivers";

  static final String UNTESTED =
      "Accounts with a hierarchical namespace are untested: no emulator has one, so Cadastre only follows Azure's documentation."
          + " Their ACLs are not mirrored, and the mount's owner and mode decide who sees the names";

  private static final String SEEMS_FLAT =
      "The account lists like one without a hierarchical namespace, so loads are needlessly slow."
          + " Check its properties, and set "
          + AzureOptions.HIERARCHICAL
          + "=false if it has none";

  private final BlobService service;
  private final Container container;
  private final boolean hierarchical;
  private final RootCheck root = new RootCheck(VERIFIED_TTL, this::verify);

  AzureUnderFileSystem(Container container, int pageEntries) {
    super(container, "azure-probe " + container.service.location().container(), pageEntries);
    this.container = container;
    this.service = container.service;
    this.hierarchical = container.hasDirectories();
  }

  @Override
  public String type() {
    return service.location().uri().scheme();
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    return service.location().place(service.options());
  }

  /** Nothing distinguishes a container from a later one with its name. */
  @Override
  public String rootIdentity(StoreDeadline deadline) {
    service.begin(deadline);
    return root.identity(deadline);
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    if (writable) {
      throw new UfsException(Kind.REFUSED, READ_ONLY);
    }
    root.identity(deadline);
  }

  private String verify(StoreDeadline deadline) {
    checkAccount(deadline);
    String name = place(deadline).toString();
    return name.length() <= MAX_IDENTITY_LENGTH
        ? name
        : name.substring(0, MAX_IDENTITY_LENGTH - 16) + ":" + Integer.toHexString(name.hashCode());
  }

  private void checkAccount(StoreDeadline deadline) {
    Optional<Boolean> actual = askIfHierarchical(deadline);
    String account = "The account " + service.location().account();
    if (actual.orElse(hierarchical) != hierarchical) {
      throw hierarchical
          ? new UfsException(
              Kind.REFUSED,
              account + " has no hierarchical namespace; remove " + AzureOptions.HIERARCHICAL)
          : unexpectedHierarchy(service.location());
    }
    // Wrong credentials also hide the kind of account, and the listing reports them better.
    container.checkExists(deadline);
    if (actual.isEmpty() && service.options().hierarchical().isEmpty()) {
      throw new UfsException(
          Kind.REFUSED,
          account
              + " does not tell these credentials whether it has a hierarchical namespace. Look that up in the account's properties, and set "
              + AzureOptions.HIERARCHICAL
              + " to true or false");
    }
  }

  static UfsException unexpectedHierarchy(ContainerLocation location) {
    return new UfsException(
        Kind.REFUSED,
        "The account "
            + location.account()
            + " has a hierarchical namespace; mount it with "
            + AzureOptions.HIERARCHICAL
            + "=true, an owner and a mode. "
            + UNTESTED);
  }

  private Optional<Boolean> askIfHierarchical(StoreDeadline deadline) {
    try {
      return service.account(deadline).hierarchical();
    } catch (UfsException e) {
      if (e.kind() != Kind.DENIED && e.kind() != Kind.REFUSED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    if (!hierarchical) {
      return List.of();
    }
    boolean seemsFlat =
        askIfHierarchical(deadline).isEmpty()
            && service
                .list(new ListQuery(container.keyOf(""), "/", "", "", 1), deadline)
                .items()
                .stream()
                .anyMatch(item -> !item.hasResourceType());
    return List.of(seemsFlat ? SEEMS_FLAT : UNTESTED);
  }

  @Override
  public boolean hasUnmirroredPermissions() {
    return hierarchical;
  }

  /** Both lookups are listings. */
  @Override
  public StoreLookup fileStatus(String path, StoreDeadline deadline) {
    return status(path, deadline);
  }

  @Override
  public List<String> splitPoints(String path, int ranges, StoreDeadline deadline) {
    List<String> points = super.splitPoints(path, container.seeks() ? ranges : 1, deadline);
    // The probes may just have shown that the server ignores a start.
    return container.seeks() ? points : List.of();
  }

  @Override
  public boolean hasCheapRanges() {
    return container.seeks();
  }

  @Override
  public boolean supportsOrderedListing() {
    return container.seeks();
  }

  /** A batch of lookups needs start positions. Batches of changes are refused like all changes. */
  @Override
  public boolean supportsBatches() {
    return container.seeks();
  }

  @Override
  public int flatPageKeys() {
    return Container.PAGE_BLOBS;
  }

  @Override
  public UfsStatus createDirectory(String path, UfsAttributes attributes, StoreDeadline deadline) {
    throw readOnly(path, deadline);
  }

  @Override
  public void createDirectories(List<String> paths, StoreDeadline deadline) {
    throw readOnly("", deadline);
  }

  @Override
  public void deleteFiles(Map<String, String> fingerprints, StoreDeadline deadline) {
    throw readOnly("", deadline);
  }

  @Override
  public UfsStatus createFile(String path, UfsAttributes attributes, StoreDeadline deadline) {
    throw readOnly(path, deadline);
  }

  @Override
  public void delete(String path, String expectedFingerprint, StoreDeadline deadline) {
    throw readOnly(path, deadline);
  }

  @Override
  public void deleteRecursive(String path, StoreDeadline deadline) {
    throw readOnly(path, deadline);
  }

  @Override
  public UfsStatus rename(
      String source, String destination, String expectedFingerprint, StoreDeadline deadline) {
    throw readOnly(source, deadline);
  }

  @Override
  public UfsStatus setAttributes(String path, UfsAttributes attributes, StoreDeadline deadline) {
    throw readOnly(path, deadline);
  }

  private UfsException readOnly(String path, StoreDeadline deadline) {
    String uri = uriOf(path);
    service.begin(deadline);
    return new UfsException(Kind.REFUSED, "Cannot change " + uri + ": " + READ_ONLY);
  }

  @Override
  public StoreRequests requests() {
    return service.requests();
  }

  @Override
  public StorePrices prices() {
    return service.options().prices();
  }

  @Override
  public void close() {
    super.close();
    service.close();
  }
}
