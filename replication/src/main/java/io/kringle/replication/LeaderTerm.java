package io.kringle.replication;

/**
 * Identifies a period of leadership by the arc's number and its Raft term.
 *
 * @param recoveries how often the arc was recovered; each recovery may have lost committed changes.
 *     A restore from a backup counts as more recoveries than the original ring has had
 */
public record LeaderTerm(long arc, long term, int recoveries) {}
