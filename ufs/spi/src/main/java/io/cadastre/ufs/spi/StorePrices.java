package io.cadastre.ufs.spi;

import io.cadastre.ufs.spi.StoreRequests.Kind;
import java.util.EnumMap;
import java.util.Map;

/**
 * A store provider's prices, in dollars for a thousand requests of each kind. A kind without a
 * price is free. Immutable.
 */
public final class StorePrices {
  /** The prices are unknown. */
  public static final StorePrices NONE = new StorePrices(Map.of());

  private final Map<Kind, Double> dollarsPerThousand = new EnumMap<>(Kind.class);

  public StorePrices(Map<Kind, Double> dollarsPerThousand) {
    this.dollarsPerThousand.putAll(dollarsPerThousand);
  }

  public boolean isKnown() {
    return !dollarsPerThousand.isEmpty();
  }

  /** Estimates the cost of the requests, without a bill's rounding or free allowances. */
  public double dollars(StoreRequests requests) {
    double dollars = 0;
    for (Map.Entry<Kind, Double> price : dollarsPerThousand.entrySet()) {
      dollars += requests.of(price.getKey()) * price.getValue() / 1_000;
    }
    return dollars;
  }
}
