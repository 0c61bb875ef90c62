package io.kringle.cli.demo;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Reads and updates a counter continuously during the demo, while the counter's leader node fails.
 * Measures the longest gap between successes, and counts the updates that were acknowledged or have
 * an unknown outcome.
 */
final class DemoTraffic {
  final SuccessMeter reads = new SuccessMeter();
  final SuccessMeter updates = new SuccessMeter();
  private final AtomicInteger unknown = new AtomicInteger();
  private final DemoCounter counter;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean running = true;

  DemoTraffic(DemoCounter counter) {
    this.counter = counter;
  }

  /** Starts one reader and one updater, which use the nodes in round-robin order. */
  void start(List<NodeClient> nodes) {
    for (Consumer<NodeClient> operation : List.<Consumer<NodeClient>>of(this::read, this::update)) {
      Thread thread = new Thread(() -> repeat(operation, nodes), "demo traffic");
      thread.setDaemon(true);
      thread.start();
      threads.add(thread);
    }
  }

  void stop() throws InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** Returns the number of updates that may or may not have taken effect. */
  int unknown() {
    return unknown.get();
  }

  private void repeat(Consumer<NodeClient> operation, List<NodeClient> nodes) {
    for (int turn = 0; running; turn++) {
      try {
        operation.accept(nodes.get(turn % nodes.size()));
      } catch (CommandFailure failed) {
        // The resulting gap is being measured.
      }
    }
  }

  private void read(NodeClient node) {
    counter.read(node);
    reads.success();
  }

  private void update(NodeClient node) {
    NodeRequest write = counter.incrementRequest(node, counter.readRequest(node).send());
    try {
      write.send();
      updates.success();
    } catch (CommandFailure failed) {
      if (failed.exit() != Exit.CONFLICT) {
        unknown.incrementAndGet();
      }
    }
  }

  /** Counts successes and measures the longest gap between two. */
  static final class SuccessMeter {
    private final AtomicLong count = new AtomicLong();
    private volatile long last = System.nanoTime();
    private volatile long longestGap;

    /** Called by one thread. */
    void success() {
      long now = System.nanoTime();
      longestGap = Math.max(longestGap, now - last);
      last = now;
      count.incrementAndGet();
    }

    long count() {
      return count.get();
    }

    long longestPauseMillis() {
      return longestGap / 1_000_000;
    }
  }
}
