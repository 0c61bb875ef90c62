package io.kringle.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Finds the processes of a command that are still running. */
final class Survivors {
  private Survivors() {}

  /** Returns the states of the processes that have not exited; commas separate their ids. */
  static List<String> of(String pids) throws IOException {
    Process ps = new ProcessBuilder("ps", "-o", "stat=", "-p", pids).start();
    return new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        .lines()
        .filter(state -> !state.strip().startsWith("Z"))
        .toList();
  }
}
