package io.kringle.cli.process;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A helper process that stops programs if the CLI that started them is killed or suspended.
 * Thread-safe.
 *
 * <p>The watchdog reads from a pipe ({@link WatchdogMain}). It kills each program at its deadline,
 * and sends SIGTERM as soon as the pipe closes. Deadlines are absolute, so a delayed line cannot
 * extend one: {@link System#nanoTime} reads the monotonic clock of the operating system, which all
 * processes share.
 */
public final class Watchdog implements AutoCloseable {
  /** The watchdog must outlast the signals that a terminal sends to the whole process group. */
  private static final List<String> IGNORE_SIGNALS =
      List.of("/bin/sh", "-c", "trap '' HUP INT QUIT TERM TSTP TTIN TTOU; exec \"$@\"", "sh");

  private static final List<String> JVM_OPTIONS =
      List.of("-Xmx32m", "-Xrs", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private final Process process;
  private final PrintStream pipe;

  private Watchdog(Process process) {
    this.process = process;
    pipe = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
  }

  /**
   * Starts a watchdog.
   *
   * @param grace the maximum time from the closing of the pipe to SIGKILL
   */
  public static Watchdog start(Duration grace) throws IOException {
    List<String> command = new ArrayList<>(File.separatorChar == '/' ? IGNORE_SIGNALS : List.of());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of(WatchdogMain.class.getName(), grace.toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    // JVM options in the environment are meant for other programs. The locale decodes the paths.
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*OPTIONS"));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return new Watchdog(builder.start());
  }

  /** Sets or extends the deadline of a program. The first call must precede the program's start. */
  public void killAt(ProcessTree program, long deadline) {
    send(program, WatchdogMain.KILL_AT, deadline);
  }

  /** Names the first process of a program, for systems on which its marker cannot be read. */
  public void watch(ProcessTree program, long pid) {
    send(program, WatchdogMain.PID, pid);
  }

  /** Leaves the remaining processes of a program alone. */
  public void forget(ProcessTree program) {
    send(program, WatchdogMain.FORGET, 0);
  }

  private void send(ProcessTree program, String verb, long value) {
    pipe.println(String.join(" ", program.marker(), verb, Long.toString(value)));
  }

  public CompletableFuture<?> onExit() {
    return process.onExit();
  }

  /** Returns why the programs are no longer protected, or empty if they are. */
  public Optional<String> failure() {
    return process.isAlive()
        ? Optional.empty()
        : Optional.of("its watchdog process exited with " + process.exitValue());
  }

  /** Closes the pipe. The watchdog stops what is left of the programs, and exits. */
  @Override
  public void close() {
    pipe.close();
  }
}
