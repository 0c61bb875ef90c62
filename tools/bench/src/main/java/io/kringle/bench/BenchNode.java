package io.kringle.bench;

import io.kringle.Kringle;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs a benchmark's node in a child process, with the arguments of {@link BenchRing#add}. */
final class BenchNode {
  private BenchNode() {}

  public static void main(String[] given) throws IOException {
    List<String> settings = List.of(given).subList(2, given.length);
    if (PrivateName.isUsedBy(settings)) {
      PrivateName.install();
    }
    try (Kringle node = BenchRing.builder(settings).seeds(given[1]).startAndWait()) {
      UnaryOperator<String> commands = UnaryOperator.identity();
      switch (NodeRole.valueOf(given[0])) {
        case PLAIN -> {}
        case LEASE_HOLDER -> commands = LeaseBenchmark.holder(node);
        case CACHE_READER -> {
          TaskBenchmark.work(node);
          commands = CacheBenchmark.reader(node);
        }
        case ENTITY_HOST -> EntityBenchmark.host(node);
        case SERVER -> CallBenchmark.serve(node);
        case SUBSCRIBER -> commands = TopicBenchmark.subscriber(node);
        case WORKER -> TaskBenchmark.work(node);
        case SUBSCRIBING_WORKER -> {
          TopicBenchmark.subscribe(node, 1);
          TaskBenchmark.work(node);
        }
      }

      OtherProcess.serveAs(node.id(), commands);
    }
  }
}
