package io.kringle.sim;

import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.testkit.Simulation;
import java.util.function.UnaryOperator;

/**
 * The network of an explored ring. In every tenth it is as quick as that of a data centre: there a
 * majority has decided before a message that waited a few milliseconds is sent.
 */
public final class ExploreNetwork {
  private static final int QUICK_INTERVAL = 10;
  private static final long QUICK_NANOS = 200_000;

  private ExploreNetwork() {}

  /** A simulation; messages pass through bytes if it is {@linkplain CheckLevel watched closely}. */
  public static Simulation of(long seed, Codec codec) {
    UnaryOperator<Message> wire =
        CheckLevel.isClose(seed)
            ? message -> codec.decode(codec.encode(message))
            : message -> message;
    return seed % QUICK_INTERVAL == 0
        ? new Simulation(seed, (from, to) -> QUICK_NANOS, wire)
        : new Simulation(seed, wire);
  }
}
