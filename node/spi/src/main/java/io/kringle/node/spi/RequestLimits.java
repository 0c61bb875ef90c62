package io.kringle.node.spi;

import java.time.Duration;

/**
 * The request limits of a feature, such as the store, which the HTTP gateway and key lookups also
 * enforce.
 */
public interface RequestLimits {
  /** The upper bound of {@link #maxValueBytes}: a value and its envelope fit a frame of 1 MiB. */
  int MAX_VALUE_BYTES = 900 * 1024;

  /** Returns the maximum size of a value. */
  int maxValueBytes();

  /** Returns the timeout of an operation. */
  Duration timeout();
}
