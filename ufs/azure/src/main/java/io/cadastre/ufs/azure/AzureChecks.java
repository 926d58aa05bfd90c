package io.cadastre.ufs.azure;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ListingCheck;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.CommonChecks;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Runs the checks of a container in order, for `fs check-mount`. None of them writes. */
record AzureChecks(Container container, UnderFileSystem store, CheckRun run) {
  /** Leaves time to replace a token. */
  private static final Duration EXPIRY_WARNING = Duration.ofDays(7);

  /** The letters of a token's permissions that only read, list, filter or traverse. */
  private static final String READING_PERMISSIONS = "[rlfe]";

  void runAll(boolean webhook) {
    if (run.request().writable()) {
      run.require(
          "writable",
          deadline ->
              Finding.failed(AzureUnderFileSystem.READ_ONLY, "Mount it without --writable"));
    }
    run.require("connection", this::connection);
    if (container.service.options().credentials() instanceof AzureCredentials.Sas sas) {
      run.check("token", deadline -> token(sas));
    }
    run.check("clock", this::clock);
    CommonChecks.root(store, run);
    run.check("account", deadline -> account());
    run.check("listing", this::listing);
    if (!container.hasDirectories()) {
      run.check("ranges", this::ranges);
    }
    if (webhook && container.hasDirectories()) {
      run.check(
          "long writes",
          deadline ->
              Finding.warning(
                  "With a hierarchical namespace, an append to an existing file sends no event unless its writer closes the file",
                  "If programs append there, give the mount a sync interval or a schedule"));
    } else if (webhook) {
      run.check(
          "dfs writes",
          deadline ->
              Finding.warning(
                  "Without a hierarchical namespace, a write through the dfs endpoint sends no event. Hadoop's ABFS driver can write that way",
                  "Unless all writers use the blob endpoint, give the mount a sync interval or a schedule"));
    }
  }

  private Finding connection(StoreDeadline deadline) {
    AzureOptions options = container.service.options();
    try {
      container.checkExists(deadline);
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.DENIED
          || options.credentials() instanceof AzureCredentials.Identity) {
        throw e;
      }
      // Nothing can be granted to a key or a token.
      return Finding.failed(
          e.getMessage(),
          "Replace the secret of " + options.credentials() + ", or correct the account's settings");
    }
    return Finding.ok(
        options.endpoint() + " responds, and " + options.credentials() + " may list the container");
  }

  private Finding token(AzureCredentials.Sas sas) {
    Optional<Instant> expiry = sas.time("se");
    Instant soon = Instant.ofEpochMilli(run.nowMillis()).plus(EXPIRY_WARNING);
    List<String> warnings = new ArrayList<>();
    if (expiry.filter(soon::isAfter).isPresent()) {
      warnings.add("The token expires at " + expiry.get() + ", and the mount then fails");
    }
    String more = sas.parameter("sp").orElse("").replaceAll(READING_PERMISSIONS, "");
    if (!more.isEmpty()) {
      warnings.add("The token has the permissions '" + more + "', which a mount never uses");
    }
    return warnings.isEmpty()
        ? Finding.ok(
            sas.parameter("se")
                .map(time -> "The token expires at " + time)
                .orElse("A stored policy sets the token's expiry"))
        : Finding.warning(
            String.join(". ", warnings),
            "Issue a token with only the list permission, and replace the secret");
  }

  private Finding clock(StoreDeadline deadline) {
    long sentMillis = run.nowMillis();
    try {
      String date = Objects.toString(container.service.account(deadline).date(), "");
      Instant time = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
      return CheckRun.compareClocks(sentMillis, time.toEpochMilli(), run.nowMillis());
    } catch (DateTimeParseException | UfsException e) {
      return Finding.skipped(
          "The account's properties are unreadable, or have no valid Date header");
    }
  }

  /** The check of the root has compared the option with the account. */
  private Finding account() {
    return container.hasDirectories()
        ? Finding.warning(
            AzureUnderFileSystem.UNTESTED,
            "Compare a listing with Azure's own before you rely on the mount")
        : Finding.ok("The account is mounted as one without a hierarchical namespace");
  }

  private Finding listing(StoreDeadline deadline) {
    Function<ListQuery, ListPage> plain =
        query -> container.service.list(query, deadline).asListed(!query.delimiter().isEmpty());
    return new ListingCheck(container, store, plain, "", deadline)
        .run(
            container.seeks()
                ? "Set "
                    + AzureOptions.RANGES
                    + "=off, check again, and reload an existing mount with `cadastre fs load-metadata -R`"
                : "Syncs of this store are incomplete; report the fault");
  }

  /** Starts a listing after the first blob, which a server that ignores the start returns again. */
  private Finding ranges(StoreDeadline deadline) {
    if (!container.service.options().ranges()) {
      return Finding.skipped(AzureOptions.RANGES + " is off");
    }
    String root = container.keyOf("");
    List<ObjectStatus> first =
        container.sample(new ListQuery(root, "", "", "", 1), deadline).objects();
    if (first.isEmpty()) {
      return Finding.skipped("The mount has no blob");
    }
    container.sample(new ListQuery(root, "", first.get(0).key() + "0", "", 1), deadline);
    return container.seeks()
        ? Finding.ok("The server starts a listing at the requested name")
        : Finding.warning(
            "The server ignores startFrom. Listings are complete, but large ones are slow and take more requests",
            "Upgrade the server; Azurite supports startFrom in version 3.37.0");
  }
}
