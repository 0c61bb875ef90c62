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
 * A child JVM with the options and the class path of this one. It says one line once it serves, and
 * ends when its input does.
 */
final class OtherProcess implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 10;

  /** How this process was told to log: the other one logs alike. */
  private static final String LOGGING = "logback.configurationFile";

  private final Process process;
  private final String firstLine;

  private OtherProcess(Process process, String firstLine) {
    this.process = process;
    this.firstLine = firstLine;
  }

  /** Starts {@code main}, and waits for its line. */
  static OtherProcess start(Class<?> main, List<String> options, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    String logging = System.getProperty(LOGGING);
    if (logging != null) {
      command.add("-D" + LOGGING + "=" + logging);
    }
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    BufferedReader said =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = said.readLine();
    if (line == null) {
      throw new IOException("another process did not start");
    }
    return new OtherProcess(process, line);
  }

  /** Serves, in the other process: says {@code line}, and returns when this process is done. */
  static void serveAs(String line) throws IOException {
    System.out.println(line);
    while (System.in.read() >= 0) {
      // Nothing is sent: the end of the input is the end of the measurement.
    }
  }

  String firstLine() {
    return firstLine;
  }

  /** Ends it as {@code kill -9} does. */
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
    } catch (InterruptedException wanted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
