package io.kringle.services;

import java.util.List;

/**
 * The tasks of the shards that a node leads, and its own attempts.
 *
 * @param waiting those that no node runs at present
 * @param running those that one does
 * @param dead those without attempts left
 * @param oldestDueMillis for how long the first waiting one has been due
 * @param done attempts that have succeeded at this node
 * @param failed attempts that have not
 * @param warnings what an operator should look into, in words
 */
public record TasksStats(
    long waiting,
    long running,
    long dead,
    long oldestDueMillis,
    long done,
    long failed,
    List<String> warnings) {
  /** Copies the list. */
  public TasksStats {
    warnings = List.copyOf(warnings);
  }
}
