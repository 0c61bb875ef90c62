package io.kringle.entities;

import io.kringle.Entities;
import io.kringle.EntityType;

/** Addresses entities for the HTTP gateway, whose clients repeat requests. Thread-safe. */
public interface KeyedCommands {
  /**
   * Returns entities that fail with {@code INVALID} if an idempotency key was used here for another
   * command.
   */
  <C, R> Entities<C, R> checkingKeys(EntityType<C, R> type);
}
