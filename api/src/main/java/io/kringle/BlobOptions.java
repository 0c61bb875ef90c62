package io.kringle;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The options for storing a blob. Instances are immutable.
 *
 * @param name the name that is moved to the blob once the blob is stored
 * @param expectedId the id that the name must still hold; if empty, the name always moves
 * @param copies the number of nodes that keep the blob, from 1 to {@link #MAX_COPIES}; if empty,
 *     the setting {@code kringle.blobs.copies}, of which a majority suffices while members are down
 */
public record BlobOptions(Optional<String> name, Optional<String> expectedId, OptionalInt copies) {
  /** The maximum number of durable copies of a blob. */
  public static final int MAX_COPIES = 16;

  /** No name, and the configured number of copies. */
  public static final BlobOptions DEFAULT =
      new BlobOptions(Optional.empty(), Optional.empty(), OptionalInt.empty());

  /** Validates the number of copies. */
  public BlobOptions {
    if (copies.isPresent() && (copies.getAsInt() < 1 || copies.getAsInt() > MAX_COPIES)) {
      throw new IllegalArgumentException(
          "copies must be between 1 and " + MAX_COPIES + ", but is " + copies.getAsInt());
    }
  }

  /** Returns options that move a name to the blob. */
  public BlobOptions name(String newName) {
    return new BlobOptions(Optional.of(newName), expectedId, copies);
  }

  /** Returns options that move the name only if it still holds the given id. */
  public BlobOptions expectedId(String id) {
    return new BlobOptions(name, Optional.of(id), copies);
  }

  /** Returns options with another number of durable copies. */
  public BlobOptions copies(int count) {
    return new BlobOptions(name, expectedId, OptionalInt.of(count));
  }
}
