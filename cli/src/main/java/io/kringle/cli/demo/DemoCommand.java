package io.kringle.cli.demo;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs the demo on a ring of local processes. */
@Command(
    name = "demo",
    description = {
      "Run a demo on a ring of five local node processes.",
      "It shows bulk loading, routing, optimistic updates, failover after a daddy node (leader) is"
          + " killed, publish and anycast, a joining node, a restart and a blob.",
      "It ends with 'demo: OK', or prints the failure and exits 1. All processes and files are"
          + " removed."
    })
public final class DemoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--keep",
      description =
          "After the demo, leave the ring running under light traffic, and print the URL of its web"
              + " console. Ctrl-C ends it.")
  private boolean keep;

  @Override
  public Integer call() throws IOException, InterruptedException {
    DemoRing ring = new DemoRing(spec.root().userObject().getClass());
    Thread cleaner = new Thread(ring::close, "demo clean-up");
    Runtime.getRuntime().addShutdownHook(cleaner);
    try {
      new Demo(ring, System.out).run();
      System.out.println("demo: OK");
      if (keep) {
        keepRunning(ring);
      }
      return Exit.DONE;
    } catch (DemoFailure | CommandFailure | KringleException | IllegalStateException failure) {
      return failed(failure, ring);
    } catch (CompletionException failure) {
      return failed(Optional.ofNullable(failure.getCause()).orElse(failure), ring);
    } finally {
      ring.close();
    }
  }

  private static void keepRunning(DemoRing ring) {
    Kringle node = ring.embed("shop");
    try (DemoShop shop = new DemoShop(node)) {
      shop.open();
      System.out.println();
      System.out.println("The ring keeps running, with one more node that sends light traffic.");
      System.out.println("  Console: http://" + node.httpEndpoint().orElseThrow() + "/");
      String victim = ring.live().get(0);
      System.out.println("  To watch " + victim + " fail: kill -9 " + ring.process(victim).pid());
      System.out.println("Press Ctrl-C to stop all nodes and remove their files.");
      node.ended().await();
    }
  }

  private static int failed(Throwable failure, DemoRing ring) {
    ring.diagnostics().forEach(System.out::println);
    System.out.println("demo: FAILED: " + failure.getMessage());
    return Exit.FAILED;
  }
}
