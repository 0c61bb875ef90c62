package io.kringle.sim;

import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/** The setup that the simulations of large rings share. */
public final class LargeRings {
  /** The time between the starts of two nodes. */
  public static final Duration JOIN_INTERVAL = Duration.ofMillis(20);

  /** The maximum time from the last start until the ring has formed. */
  public static final Duration MAX_FORMING = Duration.ofMinutes(3);

  private static final int MAX_FULLY_SERIALIZED = 200;
  private static final int SAMPLE_INTERVAL = 64;

  private LargeRings() {}

  /** Reads a matrix of round-trip times or, without a file, places the nodes in a square. */
  public static Latencies latencies(Optional<Path> file, long seed) throws IOException {
    return file.isPresent() ? Latencies.matrix(file.get()) : Latencies.euclid(seed);
  }

  /** Returns a wire that serializes all messages of a small ring, and a sample of a large one's. */
  public static UnaryOperator<Message> wire(Codec codec, IntSupplier nodes) {
    AtomicLong sent = new AtomicLong();
    return message ->
        sent.incrementAndGet() % SAMPLE_INTERVAL == 0 || nodes.getAsInt() <= MAX_FULLY_SERIALIZED
            ? codec.decode(codec.encode(message))
            : message;
  }

  /**
   * Starts the nodes one by one, and waits until all have joined.
   *
   * @param joined returns the number of nodes in the ring, which is reported to {@code progress}
   * @throws IllegalStateException if a node fails to join
   */
  public static void form(
      Simulation simulation,
      int nodes,
      IntConsumer start,
      IntSupplier joined,
      LongConsumer progress) {
    for (int i = 0; i < nodes; i++) {
      start.accept(i);
      simulation.run(JOIN_INTERVAL);
      progress.accept(joined.getAsInt());
    }
    if (!simulation.runUntil(() -> joined.getAsInt() == nodes, MAX_FORMING)) {
      throw new IllegalStateException(nodes - joined.getAsInt() + " nodes failed to join");
    }
    progress.accept(nodes);
  }
}
