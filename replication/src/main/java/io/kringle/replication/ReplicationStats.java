package io.kringle.replication;

import java.time.Duration;
import java.util.List;

/**
 * The replication metrics of one node. Counters run from its start.
 *
 * @param arcs current number of replicas
 * @param leading current number of arcs led
 * @param broken current number of replicas stopped by a storage failure
 * @param pending current number of operations that wait at this leader
 * @param elections elections won
 * @param applied log entries applied
 * @param snapshots snapshot transfers started from the first record
 * @param sent records sent in snapshots
 * @param damaged times that records were found corrupt, or different from other replicas
 * @param recovered arcs recovered here without a majority
 * @param backupSnapshots current number of snapshots that backups hold
 * @param restoring current number of replicas whose restore is unfinished
 * @param criticalZones the zones whose loss would make an arc led here unavailable
 * @param space current space of the storage
 * @param writePressure total time under {@link WritePressure}
 */
public record ReplicationStats(
    int arcs,
    int leading,
    int broken,
    int pending,
    long elections,
    long applied,
    long snapshots,
    long sent,
    long damaged,
    long recovered,
    int backupSnapshots,
    int restoring,
    List<String> criticalZones,
    StorageSpace space,
    Duration writePressure) {}
