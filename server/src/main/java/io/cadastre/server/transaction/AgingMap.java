package io.cadastre.server.transaction;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * A map of bounded size that evicts the entry that was written longest ago, and reports it. Unlike
 * a cache, it never prefers an old entry to a new one. Not thread-safe.
 */
final class AgingMap<K, V> {
  private final Map<K, V> entries = new LinkedHashMap<>();
  private final long maxBytes;
  private final ToIntFunction<K> entryBytes;
  private final BiConsumer<K, V> evicted;
  private long bytes;

  /**
   * @param entryBytes the heap that the entry of a key takes
   */
  AgingMap(long maxBytes, ToIntFunction<K> entryBytes, BiConsumer<K, V> evicted) {
    this.maxBytes = maxBytes;
    this.entryBytes = entryBytes;
    this.evicted = evicted;
  }

  long bytes() {
    return bytes;
  }

  /** Null if there is no entry. */
  V get(K key) {
    return entries.get(key);
  }

  void put(K key, V value) {
    remove(key);
    entries.put(key, value);
    bytes += entryBytes.applyAsInt(key);
    removeOldestWhile(unused -> bytes > maxBytes, evicted);
  }

  void remove(K key) {
    if (entries.remove(key) != null) {
      bytes -= entryBytes.applyAsInt(key);
    }
  }

  void removeOldestWhile(Predicate<V> condition, BiConsumer<K, V> removed) {
    while (!entries.isEmpty()) {
      Map.Entry<K, V> oldest = entries.entrySet().iterator().next();
      K key = oldest.getKey();
      V value = oldest.getValue();
      if (!condition.test(value)) {
        return;
      }
      remove(key);
      removed.accept(key, value);
    }
  }
}
