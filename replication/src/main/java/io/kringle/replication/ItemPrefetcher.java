package io.kringle.replication;

/** Names items of a collection within a dry run. That is cheaper than to read them. */
@FunctionalInterface
public interface ItemPrefetcher {
  /** Names one item, which need not exist. */
  void item(String key);
}
