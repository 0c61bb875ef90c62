package io.kringle.bench;

import java.util.concurrent.CompletionStage;

/** Blocks on asynchronous results. */
final class Stages {
  private Stages() {}

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
