package io.kringle.workloads.blobs;

import static io.kringle.sim.workload.OptionUnit.KILOBYTES;
import static io.kringle.sim.workload.OptionUnit.KILOBYTES_PER_SECOND;
import static io.kringle.sim.workload.OptionUnit.THOUSANDTHS;
import static io.kringle.sim.workload.WorkloadOption.RANDOM;

import io.kringle.sim.Figure;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/** Measures and checks the distribution of blobs on a simulated network with limited bandwidth. */
public final class BlobsWorkload {
  static final WorkloadOption NODES =
      new WorkloadOption("--nodes", "The number of nodes that download", 1, 5_000, 24);
  static final WorkloadOption SIZE =
      new WorkloadOption("--size", "The size of a blob", 1, 64_000_000, RANDOM, KILOBYTES);
  static final WorkloadOption RATE =
      new WorkloadOption(
          "--rate",
          "The capacity of each node's link in each direction",
          100,
          50_000_000,
          10_000,
          KILOBYTES_PER_SECOND);
  static final WorkloadOption BLOBS =
      new WorkloadOption(
          "--blobs", "The number of blobs, each from its own source to all nodes", 1, 100, 1);
  static final WorkloadOption MAX_SIZE =
      new WorkloadOption(
          "--max-size",
          "If larger than --size, the blobs' sizes are spread evenly up to this one",
          0,
          64_000_000,
          0,
          KILOBYTES);
  static final WorkloadOption CHURN =
      new WorkloadOption(
          "--churn",
          "The fraction of nodes that die half-way, as does the tracker",
          0,
          900,
          0,
          THOUSANDTHS);
  static final WorkloadOption POISON =
      new WorkloadOption(
          "--poison",
          "The fraction of nodes that send only corrupt pieces",
          0,
          900,
          0,
          THOUSANDTHS);

  static final Figure COMPLETED =
      Figure.total("completed", "downloads that honest survivors completed");
  static final Figure STALLED =
      Figure.total("stalled", "downloads that failed because a piece was lost");
  static final Figure PIECES = Figure.total("pieces", "pieces that were stored");
  static final Figure DUPLICATES = Figure.total("duplicates", "pieces that arrived a second time");
  static final Figure CORRUPT = Figure.total("corrupt", "pieces that arrived corrupt");
  static final Figure TIME_RATIO =
      Figure.maximum("time_ratio", "last finish / time of one copy of all blobs");
  static final Figure SOURCE_COPIES =
      Figure.maximum("source_copies", "most copies that one source sent");
  static final Figure SECONDS = Figure.maximum("virtual_s", "virtual time of the last finish");

  /** Measurements are integers, so fractional figures are recorded in this many parts. */
  static final double PARTS = 1e4;

  public static final Workload WORKLOAD =
      new Workload(
          "blobs",
          "Send blobs from their sources to all nodes over links of limited capacity. Check that"
              + " only verified pieces are served, and that each download ends once. With --size,"
              + " the only faults are --churn and --poison. Without it, each seed chooses small"
              + " blobs, tight limits, slow nodes and the faults crash, poison and bit-rot.",
          List.of(NODES, SIZE, RATE, CHURN, POISON, BLOBS, MAX_SIZE),
          List.of(
              COMPLETED,
              STALLED,
              fractional(TIME_RATIO),
              fractional(SOURCE_COPIES),
              fractional(SECONDS),
              PIECES,
              DUPLICATES,
              CORRUPT,
              Figure.MESSAGES),
          config -> new BlobsRun(config).run());

  private BlobsWorkload() {}

  private static Figure fractional(Figure parts) {
    return new Figure(parts.key(), parts.description(), measured -> parts.of(measured) / PARTS);
  }
}
