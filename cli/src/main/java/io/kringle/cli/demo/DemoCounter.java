package io.kringle.cli.demo;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.store.http.StorePaths;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The demo's shared counter, incremented with optimistic concurrency control. Thread-safe. */
final class DemoCounter {
  private static final int MAX_ATTEMPTS = 500;
  private static final long MAX_BACK_OFF_MILLIS = 400;

  private final String key;
  private final AtomicLong conflicts = new AtomicLong();

  DemoCounter(String key) {
    this.key = key;
  }

  long conflicts() {
    return conflicts.get();
  }

  void create(NodeClient node) {
    node.put(StorePaths.RECORD, key).body("0").send();
  }

  long read(NodeClient node) {
    return Long.parseLong(readRequest(node).send().text());
  }

  /** Increments the counter exactly once, retrying on conflicts. */
  CompletableFuture<Void> increment(NodeClient node) {
    return attempt(node, 1);
  }

  private CompletableFuture<Void> attempt(NodeClient node, int attempt) {
    return readRequest(node)
        .exchangeAsync()
        .thenCompose(read -> incrementRequest(node, read.requireSuccess()).exchangeAsync())
        .thenCompose(written -> {
          if (written.status() != 412) {
            written.requireSuccess();
            return CompletableFuture.completedFuture(null);
          }
          DemoFailure.unless(
              attempt < MAX_ATTEMPTS,
              "the demo could not increment its counter: "
                  + MAX_ATTEMPTS
                  + " attempts in a row conflicted with other writes");
          conflicts.incrementAndGet();
          return CompletableFuture.runAsync(() -> {}, backOff(attempt))
              .thenCompose(again -> attempt(node, attempt + 1));
        });
  }

  private static Executor backOff(int attempt) {
    long max = Math.min(MAX_BACK_OFF_MILLIS, 40L << Math.min(attempt, 10));
    long millis = ThreadLocalRandom.current().nextLong(max) + 1;
    return CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
  }

  /** Builds a write of the next value, conditional on the version that was read. */
  NodeRequest incrementRequest(NodeClient node, NodeResponse read) {
    String next = String.valueOf(Long.parseLong(read.text()) + 1);
    return node.put(StorePaths.RECORD, key).ifVersion(Optional.of(read.version())).body(next);
  }

  NodeRequest readRequest(NodeClient node) {
    return node.get(StorePaths.RECORD, key);
  }
}
