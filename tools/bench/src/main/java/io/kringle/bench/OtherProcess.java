package io.kringle.bench;

import io.kringle.bench.measure.Machine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A child JVM of a benchmark, with the options and the class path of this JVM. The child prints one
 * line when it is ready, and exits when its standard input closes.
 */
public final class OtherProcess implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 10;

  private final Process process;
  private final BufferedReader output;
  private final String firstLine;

  /** Starts {@code main}, and waits for its line. */
  public OtherProcess(String main, String... arguments) throws IOException {
    process = Machine.jvm(main, arguments).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    output = process.inputReader(StandardCharsets.UTF_8);
    String line = output.readLine();
    if (line == null) {
      throw new IOException("a child process exited before it was ready; see its error output");
    }
    firstLine = line;
  }

  /**
   * Called in the child: prints {@code line}, and responds to each line that the parent {@link
   * #ask}s until it closes the input.
   */
  public static void serveAs(String line, UnaryOperator<String> commands) throws IOException {
    System.out.println(line);
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String command = input.readLine(); command != null; command = input.readLine()) {
      System.out.println(commands.apply(command));
    }
  }

  /** Sends a line to the child, and returns its response. */
  public String ask(String command) throws IOException {
    process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
    String response = output.readLine();
    if (response == null) {
      throw new IOException("a child process exited; see its error output");
    }
    return response;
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
