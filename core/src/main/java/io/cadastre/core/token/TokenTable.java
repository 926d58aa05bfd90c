package io.cadastre.core.token;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** All tokens that a cluster knows, those that have expired lately included. Immutable. */
public final class TokenTable {
  public static final TokenTable EMPTY = new TokenTable(new TreeMap<>());

  private final SortedMap<String, KnownToken> byId;

  private TokenTable(SortedMap<String, KnownToken> byId) {
    this.byId = byId;
  }

  public static TokenTable of(Collection<KnownToken> tokens) {
    SortedMap<String, KnownToken> byId = new TreeMap<>();
    tokens.forEach(token -> byId.put(token.id(), token));
    return byId.isEmpty() ? EMPTY : new TokenTable(byId);
  }

  /** By id. */
  public Collection<KnownToken> all() {
    return Collections.unmodifiableCollection(byId.values());
  }

  public Optional<KnownToken> byId(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** What is known of a token that somebody shows; the time that this takes tells nothing of it. */
  public Optional<KnownToken> find(AccessToken shown) {
    byte[] digest = shown.digest().getBytes(StandardCharsets.US_ASCII);
    return byId(shown.id())
        .filter(known ->
            MessageDigest.isEqual(known.digest().getBytes(StandardCharsets.US_ASCII), digest));
  }
}
