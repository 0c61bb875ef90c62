package io.kringle.replication;

/**
 * Identifies a period of Raft leadership by the number of the key range and the term.
 *
 * @param recoveries how often the arc was recovered; each recovery may have lost committed changes.
 *     A restore from a backup counts as more recoveries than the original ring has had
 * @param restored the numbers with which the arc was restored from a backup, if it was
 * @param base exceeds all numbers from before the latest loss of a restored arc; otherwise 0
 */
public record LeaderTerm(long arc, long term, int recoveries, Epochs restored, long base) {}
