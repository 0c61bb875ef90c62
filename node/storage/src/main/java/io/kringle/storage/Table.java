package io.kringle.storage;

import java.nio.charset.StandardCharsets;

/** Names the sorted tables in which a node stores its data. Their names are persisted. */
enum Table {
  META("meta"),
  LOG("log"),
  RECORDS("records"),

  KEYS("keys");

  private final String label;

  Table(String label) {
    this.label = label;
  }

  byte[] nameBytes() {
    return label.getBytes(StandardCharsets.UTF_8);
  }
}
