package io.kringle.storage;

import java.nio.charset.StandardCharsets;

/** Names the sorted tables in which a node stores its data. Their names are persisted. */
enum Table {
  META("meta"),
  LOG("log"),
  RECORDS("records"),

  /**
   * An older version, which would not maintain the index, refuses a directory with this table, and
   * prints its name.
   */
  KEYS("key-index-of-kringle-0.5.0-or-newer");

  private final String label;

  Table(String label) {
    this.label = label;
  }

  byte[] nameBytes() {
    return label.getBytes(StandardCharsets.UTF_8);
  }
}
