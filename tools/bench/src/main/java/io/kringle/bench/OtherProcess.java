package io.kringle.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A child JVM of a benchmark, with the options and the class path of this JVM. The child prints one
 * line when it is ready, and exits when its standard input closes.
 */
final class OtherProcess implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 10;

  private final Process process;
  private final String firstLine;

  private OtherProcess(Process process, String firstLine) {
    this.process = process;
    this.firstLine = firstLine;
  }

  /** Starts {@code main}, and waits for its line. */
  static OtherProcess start(String main, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(Machine.javaOptions());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    BufferedReader output =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = output.readLine();
    if (line == null) {
      throw new IOException("a child process exited before it was ready; see its error output");
    }
    return new OtherProcess(process, line);
  }

  /** Called in the child: prints {@code line} and blocks until the parent closes the input. */
  static void serveAs(String line) throws IOException {
    System.out.println(line);
    while (System.in.read() >= 0) {
      // Nothing is sent: the end of the input is the end of the measurement.
    }
  }

  String firstLine() {
    return firstLine;
  }

  /** Kills the child with SIGKILL. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    try {
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
