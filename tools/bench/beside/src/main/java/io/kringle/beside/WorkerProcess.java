package io.kringle.beside;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A child JVM that runs the tasks of a queue benchmark until its standard input is closed. Inherits
 * our options and class path.
 */
final class WorkerProcess implements AutoCloseable {
  private static final int COUNT = 'c';
  private static final int TAKE = 't';
  private static final long TIMEOUT_SECONDS = 10;

  private final Process process;
  private final DataInputStream answers;

  private WorkerProcess(Process process) {
    this.process = process;
    this.answers = new DataInputStream(new BufferedInputStream(process.getInputStream()));
  }

  /** Starts a worker and waits until it is ready. */
  static WorkerProcess start(ThirdPartyQueueKind kind, String address) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), WorkerProcess.class.getName()));
    command.addAll(List.of(kind.name(), address));
    WorkerProcess member =
        new WorkerProcess(
            new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    member.count();
    return member;
  }

  /** Runs the worker in the child process. */
  public static void main(String[] given) throws Exception {
    Runs runs = new Runs();
    try (ThirdPartyQueue adapter = ThirdPartyQueueKind.valueOf(given[0]).join(given[1], runs);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(System.out))) {
      for (int asked = System.in.read(); asked >= 0; asked = System.in.read()) {
        if (asked == COUNT) {
          out.writeInt(runs.count());
        } else {
          runs.take().write(out);
        }
        out.flush();
      }
    }
  }

  int count() throws IOException {
    ask(COUNT);
    return answers.readInt();
  }

  Runs.Taken take() throws IOException {
    ask(TAKE);
    return Runs.Taken.read(answers);
  }

  private void ask(int what) throws IOException {
    process.getOutputStream().write(what);
    process.getOutputStream().flush();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    process.getOutputStream().close();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
  }
}
