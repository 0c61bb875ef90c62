package io.kringle.replication;

import io.kringle.ring.Id;

/**
 * Describes a feature's data (a collection) that rejects requests because its code has failed.
 *
 * @param state whether the collection serves requests
 * @param message names the collection, the cause and the remedy, in one line
 */
public record Suspension(Id collection, State state, String message) {
  /** The stages of a suspension. */
  public enum State {
    /** The collection rejects all requests. */
    SUSPENDED,
    /** The collection serves requests again, but has failed recently. */
    RESUMED
  }
}
