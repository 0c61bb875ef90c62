package io.kringle.cli.leases;

import io.kringle.DetachedLease;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.process.ProcessTree;
import io.kringle.cli.process.Watchdog;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.worker.CommandEnvironment;
import io.kringle.cli.worker.Executables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs an external program while the CLI holds a lease. The program's processes end before the
 * lease is released, and before it can expire.
 */
final class LeasedCommand {
  /** The exit code of a process that SIGTERM has ended. */
  private static final int TERMINATED = 128 + 15;

  private final List<String> command;
  private final Duration grace;
  private final ProcessTree processes = new ProcessTree();
  private final CompletableFuture<Void> signal = new CompletableFuture<>();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();

  LeasedCommand(List<String> command, Duration grace) {
    this.command = command;
    this.grace = grace;
  }

  /** Runs the program, releases the lease, and returns the exit code for this process. */
  int run(NodeClient nodes, DetachedLease granted, Duration ttl)
      throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::onShutdown, "kringle-finish"));
    try (Watchdog watchdog = Watchdog.start(ttl)) {
      RenewedLease lease =
          new RenewedLease(nodes, granted, ttl, deadline -> watchdog.killAt(processes, deadline));
      int code;
      try {
        code = runUnder(lease, granted, ttl, watchdog);
      } finally {
        if (processes.isRunning() || !lease.release()) {
          Terminal.note("kringle: the lease was not released, and will expire");
        }
      }
      exit.complete(code);
      return code;
    } finally {
      exit.complete(Exit.FAILED);
    }
  }

  /** Delays the shutdown that a signal begins, and replaces its exit code with the program's. */
  private void onShutdown() {
    if (!exit.isDone()) {
      signal.complete(null);
      Runtime.getRuntime().halt(exit.join());
    }
  }

  private int runUnder(RenewedLease lease, DetachedLease granted, Duration ttl, Watchdog watchdog)
      throws IOException, InterruptedException {
    NanoDeadlines.await(
        CompletableFuture.anyOf(lease.start(), lease.rejection(), signal),
        System.nanoTime() + ttl.toNanos());
    if (signal.isDone()) {
      return TERMINATED;
    }
    Optional<String> loss = lease.loss();
    if (loss.isPresent()) {
      Terminal.note("kringle: the command was not started: " + loss.get());
      return Exit.LEASE_LOST;
    }
    Process process = start(granted);
    watchdog.watch(processes, process.pid());
    return supervise(process, lease, watchdog);
  }

  private Process start(DetachedLease granted) {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    CommandEnvironment.restore(builder.environment());
    builder.environment().put("KRINGLE_FENCE", Long.toString(granted.token()));
    builder.environment().put("KRINGLE_RESOURCE", granted.resource());
    try {
      return processes.start(builder);
    } catch (IOException noProcess) {
      throw Executables.cannotStart(command.get(0), noProcess);
    }
  }

  private int supervise(Process process, RenewedLease lease, Watchdog watchdog)
      throws InterruptedException {
    CompletableFuture<?> event =
        CompletableFuture.anyOf(process.onExit(), lease.rejection(), watchdog.onExit(), signal);
    Optional<String> loss;
    boolean hasEvent;
    do {
      hasEvent = NanoDeadlines.await(event, lease.stopAt());
      loss = lease.loss().or(watchdog::failure);
    } while (!hasEvent && loss.isEmpty());
    // A program that has exited may have left processes behind, which need the lease too.
    long graceEnd = System.nanoTime() + grace.toNanos();
    processes.stop(() -> NanoDeadlines.earlier(graceEnd, lease.killAt()));
    // Printing comes last, because it blocks if nobody reads standard error.
    if (processes.isRunning()) {
      Terminal.note("kringle: some processes of the command could not be killed");
    }
    loss.ifPresent(reason -> Terminal.note("kringle: the command was stopped: " + reason));
    return loss.isPresent() ? Exit.LEASE_LOST : process.waitFor();
  }
}
