package io.kringle.cli.process;

import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Finds and stops a program that the CLI has started, and all its child processes. Thread-safe.
 *
 * <p>A process whose parent has exited is no longer a descendant of the command. On Linux it is
 * still found by the marker, an environment variable that it has inherited. A process group would
 * do the same, but would take the terminal from the command.
 */
public final class ProcessTree {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  /** A process may survive SIGKILL: one of another user, or one that is stuck in the kernel. */
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

  private final String marker;

  /** Parents come first, so that a script is stopped before it can run its next command. */
  private final Set<ProcessHandle> known = new LinkedHashSet<>();

  /** Creates an empty tree. Each has its own marker, so that runs can be nested. */
  public ProcessTree() {
    this("KRINGLE_RUN_" + UUID.randomUUID().toString().replace("-", ""));
  }

  ProcessTree(String marker) {
    this.marker = marker;
  }

  String marker() {
    return marker;
  }

  /** Starts the program of this tree. */
  public Process start(ProcessBuilder builder) throws IOException {
    builder.environment().put(marker, "1");
    Process process = builder.start();
    add(process.toHandle());
    return process;
  }

  synchronized void add(ProcessHandle process) {
    known.add(process);
  }

  public boolean isRunning() {
    return !find().isEmpty();
  }

  /** Sends SIGTERM, and SIGKILL to what remains at a deadline, which may move meanwhile. */
  public void stop(LongSupplier killAt) throws InterruptedException {
    if (!NanoDeadlines.hasPassed(killAt.getAsLong())) {
      find().forEach(ProcessHandle::destroy);
    }
    while (!NanoDeadlines.hasPassed(killAt.getAsLong() - POLL_INTERVAL.toNanos()) && isRunning()) {
      Pause.of(POLL_INTERVAL);
    }
    // Repeats, because a process can start another between the search and the signal.
    long end = System.nanoTime() + KILL_TIMEOUT.toNanos();
    for (var left = find(); !left.isEmpty() && !NanoDeadlines.hasPassed(end); left = find()) {
      left.forEach(ProcessHandle::destroyForcibly);
      Pause.of(POLL_INTERVAL);
    }
  }

  private synchronized List<ProcessHandle> find() {
    known.removeIf(process -> !process.isAlive());
    // Each search for descendants reads all processes, so it starts only from the roots.
    List<ProcessHandle> roots =
        known.stream().filter(each -> each.parent().filter(known::contains).isEmpty()).toList();
    roots.forEach(root -> root.descendants().forEach(known::add));
    ProcessHandle.allProcesses()
        .filter(process -> read(process, "environ").contains(marker + "="))
        .forEach(known::add);
    return known.stream().filter(process -> !isZombie(process)).toList();
  }

  /** A process that has exited counts as alive until its parent collects its exit code. */
  private static boolean isZombie(ProcessHandle process) {
    String status = read(process, "status");
    return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
  }

  /** Returns a file of Linux's {@code /proc}; empty if it is missing or belongs to another user. */
  private static String read(ProcessHandle process, String file) {
    try {
      Path path = Path.of("/proc", Long.toString(process.pid()), file);
      return Files.readString(path, StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      return "";
    }
  }
}
