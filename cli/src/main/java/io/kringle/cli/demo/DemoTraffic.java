package io.kringle.cli.demo;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads and updates a counter continuously while its leader fails. Measures the longest gap between
 * successes, and counts the updates that were acknowledged or have an unknown outcome.
 */
final class DemoTraffic {
  private final DemoCounter counter;
  private final List<NodeClient> nodes;
  private final SuccessMeter reads = new SuccessMeter();
  private final SuccessMeter updates = new SuccessMeter();
  private final AtomicInteger unknown = new AtomicInteger();
  private final List<Thread> threads;
  private volatile boolean running = true;

  DemoTraffic(DemoCounter counter, List<NodeClient> nodes) {
    this.counter = counter;
    this.nodes = List.copyOf(nodes);
    this.threads =
        List.of(new Thread(this::read, "demo reads"), new Thread(this::update, "demo updates"));
  }

  void start() {
    threads.forEach(
        thread -> {
          thread.setDaemon(true);
          thread.start();
        });
  }

  void stop() throws InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  SuccessMeter reads() {
    return reads;
  }

  SuccessMeter updates() {
    return updates;
  }

  /** Returns the number of updates that may or may not have taken effect. */
  int unknown() {
    return unknown.get();
  }

  private void read() {
    for (int turn = 0; running; turn++) {
      NodeClient node = nodes.get(turn % nodes.size());
      try {
        if (counter.readRequest(node).exchange().status() == 200) {
          reads.success();
        }
      } catch (CommandFailure unreachable) {
        // The resulting gap is being measured.
      }
    }
  }

  private void update() {
    for (int turn = 0; running; turn++) {
      NodeClient node = nodes.get(turn % nodes.size());
      boolean sent = false;
      try {
        NodeResponse read = counter.readRequest(node).exchange();
        if (read.status() == 200) {
          sent = true;
          recordOutcome(counter.incrementRequest(node, read).exchange());
        }
      } catch (CommandFailure unreachable) {
        if (sent) {
          unknown.incrementAndGet();
        }
      }
    }
  }

  private void recordOutcome(NodeResponse written) {
    if (written.status() == 200) {
      updates.success();
    } else if (written.status() != 412) {
      unknown.incrementAndGet();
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
