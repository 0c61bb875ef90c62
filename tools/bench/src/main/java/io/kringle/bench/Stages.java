package io.kringle.bench;

import java.util.concurrent.CompletionStage;

/** Waits for asynchronous results, so that benchmarks can be written sequentially. */
final class Stages {
  private Stages() {}

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
