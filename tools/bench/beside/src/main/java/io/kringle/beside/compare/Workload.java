package io.kringle.beside.compare;

import io.kringle.bench.report.Contender;
import io.kringle.bench.report.Setup;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The workloads of the comparison. A system runs one of them in each turn. */
enum Workload {
  START(Stage.START, 10_000),
  GET(Stage.SMALL, 800),
  PUT(Stage.SMALL, 800),
  UPDATE(Stage.SMALL, 800),
  ONE_GET(Stage.SMALL, 400),
  ONE_PUT(Stage.SMALL, 400),
  TOPIC(Stage.SMALL, 800),
  DELIVERY(Stage.SMALL, 400),
  LIST(Stage.SMALL, 400),
  MEMORY(Stage.SMALL, 0),
  YCSB_A(Stage.YCSB, 800),
  YCSB_B(Stage.YCSB, 800),
  YCSB_C(Stage.YCSB, 800),
  YCSB_D(Stage.YCSB, 800),
  YCSB_E(Stage.YCSB, 800),
  YCSB_F(Stage.YCSB, 800),
  MILLION_LOAD(Stage.LOAD, 0),
  MILLION_GET(Stage.MILLION, 1_000),
  MILLION_PUT(Stage.MILLION, 1_000),
  MILLION_MIX(Stage.MILLION, 1_000),
  MILLION_MEMORY(Stage.MILLION, 0);

  /** The workloads that share their rounds. Each stage adds data to that of the earlier ones. */
  enum Stage {
    START,
    SMALL,
    YCSB,
    LOAD,
    MILLION;

    List<Workload> workloads() {
      return Stream.of(Workload.values()).filter(workload -> workload.stage == this).toList();
    }
  }

  /** Odd, so that the median is a measured value. */
  static final int ROUNDS = 5;

  final Stage stage;

  /** The length of a round or of a window after the start; zero if there is no set time. */
  final Duration length;

  Workload(Stage stage, int millis) {
    this.stage = stage;
    this.length = Duration.ofMillis(millis);
  }

  /** Returns the name in the results and on the command line. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Workload withId(String id) {
    return Stream.of(values())
        .filter(workload -> workload.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown workload '" + id + "'"));
  }

  boolean isRunBy(Contender system) {
    if (stage == Stage.LOAD || stage == Stage.MILLION) {
      // The records would not fit into the heap of an embedded member.
      return !Setup.EMBEDDED.contenders().contains(system);
    }
    boolean scans = this == LIST || this == YCSB_E;
    boolean topics = this == TOPIC || this == DELIVERY;
    return switch (system) {
      case KRINGLE_OS, KRINGLE_EMBEDDED -> true;
      case KRINGLE_FSYNC, ETCD -> !topics;
      case REDIS_ALWAYS -> !topics && !scans;
      case REDIS_EVERYSEC, NATS, HAZELCAST -> !scans;
    };
  }

  /** Returns whether another workload needs this one to have run, even if it is not selected. */
  boolean prepares(Workload other) {
    return this == START || (this == MILLION_LOAD && other.stage == Stage.MILLION);
  }
}
