package io.kringle.replication;

/**
 * Names the items of a collection that a request will read, so that they are loaded from disk in
 * advance. That is cheaper than to read them.
 */
@FunctionalInterface
public interface ItemPrefetcher {
  /** Names one item, which need not exist. */
  void item(String key);
}
