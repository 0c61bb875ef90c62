package io.kringle.bench;

import io.kringle.Kringle;
import java.nio.file.Path;

/** Selects the services, subscribers and workers that a benchmark's node runs. */
enum NodeRole {
  PLAIN,
  ECHO,
  SUBSCRIBER,
  WORKER,
  SUBSCRIBING_WORKER,
  AUDITED_WORKER,
  BUSY_SERVER;

  void start(Kringle node, Path directory, int slot) {
    switch (this) {
      case PLAIN -> {}
      case ECHO -> EncryptionBenchmark.serve(node);
      case SUBSCRIBER -> TopicBenchmark.subscribe(node);
      case WORKER -> TaskBenchmark.work(node);
      case SUBSCRIBING_WORKER -> {
        TopicBenchmark.subscribe(node);
        TaskBenchmark.work(node);
      }
      case AUDITED_WORKER -> TaskKillBenchmark.work(node, AttemptFile.create(directory, slot));
      case BUSY_SERVER -> OverloadBenchmark.serve(node, slot);
    }
  }
}
