package io.kringle.bench.report;

import java.util.Locale;

/** A system in the comparison, in one configuration. */
public enum Contender {
  KRINGLE("Kringle memory", "#2f81f7"),
  HAZELCAST("Hazelcast", "#d08700"),
  REDIS("Redis", "#e5534b"),
  NATS("NATS JetStream", "#2da44e"),
  KRINGLE_OS("Kringle os", "#39b5d9"),
  KRINGLE_FSYNC("Kringle fsync", "#8a6fe8"),
  ETCD("etcd", "#8b949e");

  final String label;
  final String colour;

  Contender(String label, String colour) {
    this.label = label;
    this.colour = colour;
  }

  /** Returns the name in the results and on the command line. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the configuration of Kringle that is as durable as this system. */
  Contender counterpart() {
    return switch (this) {
      case HAZELCAST, REDIS, NATS -> KRINGLE;
      case ETCD -> KRINGLE_FSYNC;
      case KRINGLE, KRINGLE_OS, KRINGLE_FSYNC -> this;
    };
  }
}
