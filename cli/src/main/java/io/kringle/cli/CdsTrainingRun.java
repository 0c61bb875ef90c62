package io.kringle.cli;

import io.kringle.Kringle;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.StandardOutput;
import io.kringle.testkit.FreeAddresses;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a ring as {@code kringle init} sets it up, with a client and a few commands, so that the JVM
 * can archive the loaded classes for a faster start (class data sharing, JEP 350). The launcher
 * runs this once after a build.
 */
final class CdsTrainingRun {
  private CdsTrainingRun() {}

  /** Runs the training. The only argument is an empty directory. */
  public static void main(String... arguments) {
    CommandLogging.choose(false);
    StandardOutput.install();
    Path ring = Path.of(arguments[0], "ring");
    List<String> ports =
        FreeAddresses.of(4).stream().map(address -> address.split(":", 2)[1]).toList();
    int exit =
        Main.run(
            "init",
            "--local",
            "--nodes=a,b",
            "--port=" + ports.get(0) + "," + ports.get(1),
            "--http-port=" + ports.get(2) + "," + ports.get(3),
            ring.toString());
    if (exit != Exit.DONE) {
      // The directory may hold someone's ring, whose records the training would overwrite.
      System.exit(exit);
    }
    Main.run("node", "--config", ring.resolve("a/kringle.conf").toString(), "--print-config");
    CompletableFuture.allOf(start(ring.resolve("a")), start(ring.resolve("b"))).join();
    Kringle client = start(ring.resolve("client")).join();
    client.store().put("key", "value").await();
    client.store().get("key").await();
    String profile = "--profile=" + ring.resolve("admin.profile");
    Main.run("put", profile, "key", "value");
    Main.run("get", profile, "key");
    Main.run("status", profile);
    Main.run("publish", profile, "topic", "message");
    // The nodes have no data to keep, and a graceful stop would take seconds.
    System.exit(0);
  }

  /** The timeout ends the training if another process has taken one of the ports. */
  private static CompletableFuture<Kringle> start(Path directory) {
    return Kringle.builder()
        .config(directory.resolve("kringle.conf"))
        .set("start-timeout", "1m")
        .start()
        .toCompletableFuture();
  }
}
