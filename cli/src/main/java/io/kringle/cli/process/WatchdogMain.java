package io.kringle.cli.process;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point of the {@link Watchdog} process, which stops the programs of a dead CLI. It reads
 * lines of the form {@code MARKER VERB NUMBER}, and exits when its input has ended and all programs
 * are stopped.
 */
final class WatchdogMain {
  static final String KILL_AT = "kill-at";
  static final String PID = "pid";
  static final String FORGET = "forget";

  private WatchdogMain() {}

  /** The only argument is the grace period after the end of the input, such as {@code PT1S}. */
  public static void main(String[] arguments) {
    Duration grace = Duration.parse(arguments[0]);
    Map<String, Program> programs = new HashMap<>();
    try {
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          .map(line -> line.split(" ", -1))
          .forEach(words -> obey(programs, words[0], words[1], Long.parseLong(words[2])));
    } finally {
      long graceEnd = System.nanoTime() + grace.toNanos();
      programs.values().forEach(program -> program.stopBy(graceEnd));
    }
  }

  private static void obey(Map<String, Program> programs, String marker, String verb, long value) {
    Program program = programs.get(marker);
    if (program == null) {
      if (verb.equals(KILL_AT)) {
        Program added = new Program(marker, value);
        programs.put(marker, added);
        new Thread(added::guard).start();
      }
    } else if (verb.equals(KILL_AT)) {
      program.extendTo(value);
    } else if (verb.equals(PID)) {
      ProcessHandle.of(value).ifPresent(program.processes::add);
    } else {
      programs.remove(marker);
      program.mustStop.complete(false);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Justification: only one thread writes killAt.
  private static final class Program {
    private final ProcessTree processes;
    private final CompletableFuture<Boolean> mustStop = new CompletableFuture<>();

    /** Written only by the thread that reads the input. */
    private volatile long killAt;

    Program(String marker, long killAt) {
      this.processes = new ProcessTree(marker);
      this.killAt = killAt;
    }

    void extendTo(long deadline) {
      killAt = NanoDeadlines.later(killAt, deadline);
    }

    void stopBy(long deadline) {
      killAt = NanoDeadlines.earlier(killAt, deadline);
      mustStop.complete(true);
    }

    void guard() {
      try {
        boolean isOver = false;
        while (!isOver) {
          isOver = NanoDeadlines.await(mustStop, killAt) || NanoDeadlines.hasPassed(killAt);
        }
        if (mustStop.getNow(true)) {
          processes.stop(() -> killAt);
        }
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
