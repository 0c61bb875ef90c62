package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of the records that an index {@linkplain KringleMap#mismatches cannot hold}.
 *
 * @param next the cursor for the next page; empty on the last page
 */
public record MismatchPage(List<Mismatch> mismatches, Optional<String> next) {
  /** Copies the list. */
  public MismatchPage {
    mismatches = List.copyOf(mismatches);
  }

  /** A key of the map, and what is wrong with its value, such as {@code total is not a number}. */
  public record Mismatch(String key, String reason) {}
}
