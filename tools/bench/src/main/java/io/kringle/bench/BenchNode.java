package io.kringle.bench;

import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/** Runs a benchmark's node in a child process, with the arguments of {@link BenchRing#add}. */
final class BenchNode {
  private BenchNode() {}

  public static void main(String[] given) throws IOException {

    KringleBuilder builder =
        BenchRing.builder(
            Durability.valueOf(given[0]),
            Path.of(given[1]),
            Integer.parseInt(given[2]),
            Integer.parseInt(given[3]),
            given[5],
            Arrays.copyOfRange(given, 7, given.length));
    try (Kringle node = builder.seeds(given[4]).startAndWait()) {
      UnaryOperator<String> commands = UnaryOperator.identity();
      switch (NodeRole.valueOf(given[6])) {
        case PLAIN -> {}
        case LEASE_HOLDER -> commands = LeaseBenchmark.holder(node);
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
