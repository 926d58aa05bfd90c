package io.cadastre.ufs.azure;

import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.objects.RequestPrices;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.UfsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The options of a mount, checked. Their meanings are in `docs/stores/azure.md`.
 *
 * @param endpoint of the account's Blob service, without a slash at its end
 * @param hierarchical empty if the option is not set
 * @param ranges whether listings may send a start position
 * @param retriesMax retries of one request, after the first attempt
 * @param outlastsThrottling whether a throttled request is repeated beyond that, until its deadline
 * @param requestTimeout of one attempt
 */
record AzureOptions(
    URI endpoint,
    AzureCredentials credentials,
    Optional<Boolean> hierarchical,
    boolean ranges,
    int retriesMax,
    boolean outlastsThrottling,
    Duration requestTimeout,
    StorePrices prices) {
  static final String ENDPOINT = "azure.endpoint";
  static final String ACCOUNT_KEY = "azure.account.key";
  static final String SAS_TOKEN = "azure.sas.token";
  static final String IDENTITY = "azure.identity";
  static final String HIERARCHICAL = "azure.hierarchical";
  static final String RANGES = "azure.ranges";
  static final String RETRIES_MAX = "azure.retries.max";
  static final String REQUEST_TIMEOUT = "azure.request.timeout";
  static final String PRICES = "azure.prices";

  static final Set<String> KNOWN =
      Set.of(
          ENDPOINT,
          ACCOUNT_KEY,
          SAS_TOKEN,
          IDENTITY,
          HIERARCHICAL,
          RANGES,
          RETRIES_MAX,
          REQUEST_TIMEOUT,
          PRICES,
          MountOption.AZURE_WEBHOOK_SECRET);

  private static final DurationType TIMEOUTS = DurationType.between("10ms", "1h").orMillis();
  private static final int MAX_RETRIES = 20;

  /**
   * @throws MetadataException INVALID_ARGUMENT
   */
  static AzureOptions of(ContainerLocation location, UfsSettings settings) {
    settings.checkOptions(location.uri().scheme(), KNOWN);
    URI endpoint = endpoint(settings.option(ENDPOINT).orElse("https://" + location.blobHost()));
    AzureCredentials credentials = AzureCredentials.of(settings);
    if (credentials instanceof AzureCredentials.Identity && !endpoint.getScheme().equals("https")) {
      throw invalid(IDENTITY, "needs an endpoint with https");
    }
    return new AzureOptions(
        endpoint,
        credentials,
        settings.option(HIERARCHICAL).map(unused -> settings.flag(HIERARCHICAL)),
        ranges(settings.option(RANGES).orElse("on").strip()),
        retries(settings.option(RETRIES_MAX).orElse("3").strip()),
        settings.option(RETRIES_MAX).isEmpty(),
        timeout(settings.option(REQUEST_TIMEOUT).orElse("30s")),
        settings.option(PRICES).map(AzureOptions::prices).orElse(StorePrices.NONE));
  }

  boolean isHierarchical() {
    return hierarchical.orElse(false);
  }

  /** The message never repeats the text, which may be a SAS URL. */
  private static URI endpoint(String text) {
    String expected =
        "expected the URL of the account's Blob service without a query, such as http://127.0.0.1:10000/ACCOUNT";
    try {
      URI uri = new URI(text.strip().replaceAll("/+$", ""));
      if (!("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          || uri.getHost() == null
          || uri.getUserInfo() != null
          || uri.getQuery() != null
          || uri.getFragment() != null) {
        throw invalid(ENDPOINT, expected);
      }
      if (uri.getHost().contains(".dfs.")) {
        throw invalid(ENDPOINT, "names the Data Lake service; replace .dfs. with .blob.");
      }
      return uri;
    } catch (URISyntaxException e) {
      throw invalid(ENDPOINT, expected);
    }
  }

  private static boolean ranges(String text) {
    if (!text.equalsIgnoreCase("on") && !text.equalsIgnoreCase("off")) {
      throw invalid(RANGES, "'" + text + "': expected on or off");
    }
    return text.equalsIgnoreCase("on");
  }

  private static int retries(String text) {
    if (!text.matches("[0-9]{1,2}") || Integer.parseInt(text) > MAX_RETRIES) {
      throw invalid(RETRIES_MAX, "'" + text + "': expected a number from 0 to " + MAX_RETRIES);
    }
    return Integer.parseInt(text);
  }

  private static Duration timeout(String text) {
    try {
      return TIMEOUTS.parse(text.strip());
    } catch (IllegalArgumentException | MetadataException e) {
      throw invalid(
          REQUEST_TIMEOUT, "'" + text + "': expected a duration from 10ms to 1h, such as 30s");
    }
  }

  private static StorePrices prices(String text) {
    return RequestPrices.parse(text)
        .orElseThrow(() ->
            invalid(
                PRICES,
                "'" + text + "': expected none, or dollars per 1,000 requests such as LIST=0.005"));
  }

  static MetadataException invalid(String option, String problem) {
    return MetadataException.invalid("option " + option, problem);
  }
}
