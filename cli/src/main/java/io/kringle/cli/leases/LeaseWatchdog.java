package io.kringle.cli.leases;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A helper process that stops a program before its lease expires, if the {@code lease run} command
 * that started the program is killed or suspended.
 *
 * <p>The watchdog reads lines from a pipe: {@code kill-at NANOS} after each renewal, and {@code pid
 * NUMBER} once. It kills the command at the deadline, and sends SIGTERM as soon as the pipe closes.
 * Deadlines are absolute, so a delayed line cannot extend one: {@link System#nanoTime} reads the
 * monotonic clock of the operating system, which all processes share.
 */
final class LeaseWatchdog implements AutoCloseable {
  private static final String KILL_AT = "kill-at ";
  private static final String PID = "pid ";

  /** The watchdog must outlast the signals that a terminal sends to the whole process group. */
  private static final List<String> IGNORE_SIGNALS =
      List.of("/bin/sh", "-c", "trap '' HUP INT QUIT TERM TSTP TTIN TTOU; exec \"$@\"", "sh");

  private static final List<String> JVM_OPTIONS =
      List.of("-Xmx32m", "-Xrs", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private final Process process;
  private final PrintStream pipe;

  private LeaseWatchdog(Process process) {
    this.process = process;
    pipe = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
  }

  /** Starts a watchdog for the processes with the given {@linkplain ProcessTree marker}. */
  static LeaseWatchdog start(String marker) throws IOException {
    List<String> command = new ArrayList<>(File.separatorChar == '/' ? IGNORE_SIGNALS : List.of());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of(LeaseWatchdog.class.getName(), marker));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    // JVM options in the environment are meant for other programs. The locale decodes the paths.
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*OPTIONS"));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return new LeaseWatchdog(builder.start());
  }

  void killAt(long deadline) {
    pipe.println(KILL_AT + deadline);
  }

  void watch(long pid) {
    pipe.println(PID + pid);
  }

  CompletableFuture<?> onExit() {
    return process.onExit();
  }

  /** Returns why the command is no longer protected, or empty if it is. */
  Optional<String> failure() {
    return process.isAlive()
        ? Optional.empty()
        : Optional.of("its watchdog process exited with " + process.exitValue());
  }

  /** Closes the pipe. The watchdog stops what is left of the command, and exits. */
  @Override
  public void close() {
    pipe.close();
  }

  public static void main(String[] arguments) throws InterruptedException {
    ProcessTree processes = new ProcessTree(arguments[0]);
    AtomicLong killAt = new AtomicLong();
    CompletableFuture<Void> armed = new CompletableFuture<>();
    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(() -> readPipe(processes, killAt, armed));
    // The command does not start before the first deadline is known.
    CompletableFuture.anyOf(armed, closed).join();
    boolean isOver = !armed.isDone();
    while (!isOver) {
      isOver = NanoDeadlines.await(closed, killAt.get()) || NanoDeadlines.hasPassed(killAt.get());
    }
    processes.stop(killAt::get);
    // The reader of the pipe may still be blocked.
    System.exit(0);
  }

  private static void readPipe(
      ProcessTree processes, AtomicLong killAt, CompletableFuture<Void> armed) {
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .forEach(
            line -> {
              long value = Long.parseLong(line.substring(line.indexOf(' ') + 1));
              if (line.startsWith(PID)) {
                ProcessHandle.of(value).ifPresent(processes::add);
              } else {
                killAt.set(armed.isDone() ? NanoDeadlines.later(killAt.get(), value) : value);
                armed.complete(null);
              }
            });
  }
}
