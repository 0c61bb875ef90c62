package io.kringle.workloads.blobs;

import io.kringle.blobs.protocol.swarm.SwarmConfig;
import io.kringle.sim.FaultKind;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The blobs, limits and faults of one simulated distribution.
 *
 * @param lengths the length of each blob in bytes
 * @param rate the capacity of a link in bytes per second
 * @param limits the limits of every node
 * @param dying how many nodes die half-way
 * @param poisoners how many other nodes send corrupt pieces
 * @param slow how many nodes have a tenth of the rate
 * @param restarts how many times a random node is killed and restarted
 * @param rotting how many times a random piece rots
 * @param sourcesDie whether the sources die at random times
 */
record BlobsPlan(
    List<Long> lengths,
    double rate,
    SwarmConfig limits,
    int dying,
    int poisoners,
    int slow,
    int restarts,
    int rotting,
    boolean sourcesDie) {

  /** Follows the options, and chooses at random what they leave open if they give no size. */
  static BlobsPlan of(RunConfig config) {
    SeededRandom random = new SeededRandom(config.seed());
    boolean explore = config.get(BlobsWorkload.SIZE) == WorkloadOption.RANDOM;
    boolean crash = explore && config.faults().contains(FaultKind.CRASH);
    boolean poison = explore && config.faults().contains(FaultKind.POISON);
    boolean rot = explore && config.faults().contains(FaultKind.BIT_ROT);
    int nodes = config.get(BlobsWorkload.NODES);
    int blobs =
        config.options().getOrDefault(BlobsWorkload.BLOBS, explore ? random.between(1, 4) : 1);
    long min = 1_000L * (explore ? random.between(1, 2_000) : config.get(BlobsWorkload.SIZE));
    long max = Math.max(min, 1_000L * config.get(BlobsWorkload.MAX_SIZE));
    int churn =
        config.options().getOrDefault(BlobsWorkload.CHURN, crash ? random.between(0, 300) : 0);
    int corrupt =
        config.options().getOrDefault(BlobsWorkload.POISON, poison ? random.between(0, 200) : 0);
    return new BlobsPlan(
        IntStream.range(0, blobs)
            .mapToObj(i -> min + (max - min) * i / Math.max(1, blobs - 1))
            .toList(),
        1e3 * config.get(BlobsWorkload.RATE),
        explore && random.chance(0.5)
            ? new SwarmConfig(
                random.between(4, 12),
                random.between(3, 10) * blobs,
                SwarmConfig.DEFAULT.stallTimeout())
            : SwarmConfig.DEFAULT,
        nodes * churn / 1_000,
        nodes * corrupt / 1_000,
        explore ? random.between(0, nodes / 8) : 0,
        crash ? random.between(0, 3) : 0,
        rot ? random.between(0, 6) : 0,
        crash && random.chance(0.25));
  }

  /** Returns the time that one link needs for one copy of all blobs. */
  long copyNanos() {
    return (long) (1e9 * lengths.stream().mapToLong(Long::longValue).sum() / rate);
  }
}
