package io.kringle.storage.table;

/** Names the sorted tables in which a node stores its data. Their names are persisted. */
public enum Table {
  META,
  LOG,
  RECORDS,
  KEYS
}
