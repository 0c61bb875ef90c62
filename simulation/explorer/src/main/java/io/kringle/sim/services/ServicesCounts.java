package io.kringle.sim.services;

/**
 * What happened to tasks.
 *
 * @param added tasks that were acknowledged
 * @param runs attempts that have begun
 * @param overlapping attempts that have begun while an earlier one of the same task was under way
 * @param done tasks of which an attempt has succeeded
 * @param dead tasks of which all attempts have failed
 * @param lost acknowledged tasks without an outcome, or with one that no attempt has had
 */
public record ServicesCounts(
    long added, long runs, long overlapping, long done, long dead, long lost) {
  static final ServicesCounts NONE = new ServicesCounts(0, 0, 0, 0, 0, 0);

  ServicesCounts plus(ServicesCounts other) {
    return new ServicesCounts(
        added + other.added,
        runs + other.runs,
        overlapping + other.overlapping,
        done + other.done,
        dead + other.dead,
        lost + other.lost);
  }
}
