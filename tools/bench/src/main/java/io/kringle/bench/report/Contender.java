package io.kringle.bench.report;

import java.util.Locale;
import java.util.stream.Stream;

/** A system, such as etcd, in one configuration of the benchmark that compares it with Kringle. */
public enum Contender {
  KRINGLE_FSYNC("Kringle, fsync", Setup.DEFAULT, "#2f81f7"),
  ETCD("etcd", Setup.DEFAULT, "#8b949e"),
  REDIS_ALWAYS("Redis, always", Setup.DEFAULT, "#e5534b"),
  KRINGLE_OS("Kringle, os", Setup.UNSYNCED, "#8a6fe8"),
  REDIS_EVERYSEC("Redis, everysec", Setup.UNSYNCED, "#e275ad"),
  NATS("NATS JetStream", Setup.UNSYNCED, "#2da44e"),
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

  /** Returns the system with an {@link #id}, or throws {@link IllegalArgumentException}. */
  public static Contender withId(String id) {
    return Stream.of(values())
        .filter(system -> system.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown system '" + id + "'"));
  }

  /** Returns the configuration of Kringle that has the set-up of this system. */
  Contender counterpart() {
    return setup.contenders().get(0);
  }
}
