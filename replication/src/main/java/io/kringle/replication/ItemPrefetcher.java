package io.kringle.replication;

/**
 * Names the stored items that a request to a replicated service will read, so that they are loaded
 * from disk in advance. That is cheaper than to read them.
 */
@FunctionalInterface
public interface ItemPrefetcher {
  /** Names one item, which need not exist. */
  void item(String key);
}
