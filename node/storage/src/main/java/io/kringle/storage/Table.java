package io.kringle.storage;

import java.nio.charset.StandardCharsets;

/** The sorted tables of a storage. Their names are persisted. */
enum Table {
  META("meta"),
  LOG("log"),
  RECORDS("records");

  private final String label;

  Table(String label) {
    this.label = label;
  }

  byte[] nameBytes() {
    return label.getBytes(StandardCharsets.UTF_8);
  }
}
