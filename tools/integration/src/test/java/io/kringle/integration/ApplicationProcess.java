package io.kringle.integration;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import java.util.List;

/** Lets an application with an embedded node behave like the process of {@code kringle node}. */
final class ApplicationProcess {
  private ApplicationProcess() {}

  /** Returns a builder for the arguments of {@code kringle node}. */
  static KringleBuilder builder(String[] arguments) {
    KringleBuilder builder = Kringle.builder();
    for (int i = 1; i < arguments.length; i += 2) {
      String name = arguments[i].substring(2);
      builder.set(name, name.equals("seeds") ? List.of(arguments[i + 1]) : arguments[i + 1]);
    }
    return builder;
  }

  /** Reports that the node is ready, and runs it until the process is asked to end. */
  static void serve(Kringle node) {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              node.close();
              Runtime.getRuntime().halt(0);
            }));
    System.out.printf(
        "ready id=%s listen=%s http=%s%n",
        node.id(), node.endpoint(), node.httpEndpoint().orElseThrow());
    node.ended().toCompletableFuture().join();
  }
}
