package io.kringle.node.spi;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the completed futures whose callbacks still wait for a thread. Thread-safe. */
final class CountingCompleter implements Completer {
  private final Completer threads;
  private final AtomicInteger waiting = new AtomicInteger();

  CountingCompleter(Completer threads) {
    this.threads = threads;
  }

  int waiting() {
    return waiting.get();
  }

  @Override
  public void complete(Runnable completion, Demand demand) {
    waiting.incrementAndGet();
    threads.complete(
        () -> {
          waiting.decrementAndGet();
          completion.run();
        },
        demand);
  }

  @Override
  public void completeHere(Runnable completion) {
    threads.completeHere(completion);
  }

  @Override
  public boolean isOnLoop() {
    return threads.isOnLoop();
  }
}
