package io.kringle.blobs.protocol;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** Runs a bounded number of operations at a time, in the order in which they were submitted. */
final class Slots {
  private final Queue<Consumer<Runnable>> waiting = new ArrayDeque<>();
  private int free;
  private boolean isStarting;

  Slots(int count) {
    free = count;
  }

  /** Submits an operation, which runs its argument once, when it has ended. */
  void submit(Consumer<Runnable> operation) {
    waiting.add(operation);
    startWaiting();
  }

  private void startWaiting() {
    // An operation that ends at once returns to the loop below, so the stack does not grow.
    if (isStarting) {
      return;
    }
    isStarting = true;
    while (free > 0 && !waiting.isEmpty()) {
      free--;
      waiting.remove().accept(this::release);
    }
    isStarting = false;
  }

  private void release() {
    free++;
    startWaiting();
  }
}
