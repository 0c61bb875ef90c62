package io.kringle;

import java.util.List;

/**
 * The state of a {@linkplain KringleMap#index secondary index}.
 *
 * @param isComplete whether it has all records of its map, and so answers queries
 * @param examined about how many of the records from before its declaration it has read so far
 * @param mismatches the number of records that it {@linkplain KringleMap#mismatches cannot hold}; 0
 *     until it is complete
 */
public record IndexStatus(
    String map,
    String name,
    List<IndexField> fields,
    boolean isComplete,
    long examined,
    long mismatches) {
  /** Copies the list. */
  public IndexStatus {
    fields = List.copyOf(fields);
  }
}
