package io.kringle.bench.report;

import java.util.Locale;

/** A system, such as etcd, in one configuration of the benchmark that compares it with Kringle. */
public enum Contender {
  KRINGLE("Kringle, os", Setup.DEFAULT, "#2f81f7"),
  REDIS("Redis", Setup.DEFAULT, "#e5534b"),
  NATS("NATS JetStream", Setup.DEFAULT, "#2da44e"),
  KRINGLE_FSYNC("Kringle, fsync", Setup.SYNCED, "#8a6fe8"),
  ETCD("etcd", Setup.SYNCED, "#8b949e"),
  KRINGLE_EMBEDDED("Kringle, embedded", Setup.EMBEDDED, "#39b5d9"),
  HAZELCAST("Hazelcast", Setup.EMBEDDED, "#d08700");

  final String label;
  final Setup setup;
  final String colour;

  Contender(String label, Setup setup, String colour) {
    this.label = label;
    this.setup = setup;
    this.colour = colour;
  }

  /** Returns the name in the results and on the command line. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the configuration of Kringle that has the set-up of this system. */
  Contender counterpart() {
    return setup.contenders().get(0);
  }
}
