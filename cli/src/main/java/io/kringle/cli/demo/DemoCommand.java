package io.kringle.cli.demo;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code demo}: a ring of real processes, shown at work. */
@Command(
    name = "demo",
    description = {
      "Show everything on a ring of five node processes on loopback.",
      "It loads real records, and shows routing, optimistic updates, a killed daddy, publish and"
          + " anycast, a node that joins and one that returns.",
      "It ends with 'demo: OK', or says what failed and exits 1. Nothing is left behind."
    },
    mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  /** Called by picocli. */
  @SuppressWarnings("NullAway.Init") // Justification: picocli injects the field before call().
  public DemoCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    DemoRing ring = new DemoRing(spec.root().userObject().getClass());
    Thread cleaner = new Thread(ring::close, "demo clean-up");
    Runtime.getRuntime().addShutdownHook(cleaner);
    try {
      new Demo(ring, System.out).run();
      System.out.println("demo: OK");
      return Exit.DONE;
    } catch (DemoFailure | CommandFailure | IllegalStateException failure) {
      return failed(failure, ring);
    } catch (CompletionException failure) {
      return failed(Optional.ofNullable(failure.getCause()).orElse(failure), ring);
    } finally {
      ring.close();
    }
  }

  private static int failed(Throwable failure, DemoRing ring) {
    ring.lastWords().forEach(System.out::println);
    System.out.println("demo: FAILED: " + failure.getMessage());
    return Exit.FAILED;
  }
}
