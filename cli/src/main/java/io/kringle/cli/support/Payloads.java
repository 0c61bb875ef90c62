package io.kringle.cli.support;

import io.kringle.KringleQueue;
import io.kringle.node.config.NodeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** What a command sends to a node: an argument, or all of standard input. */
public final class Payloads {
  private Payloads() {}

  /** The bytes of an argument; of standard input if there is none. */
  public static byte[] of(Optional<String> argument) {
    return of(argument, "value", NodeConfig.MAX_VALUE_BYTES);
  }

  /** The same for a task. */
  public static byte[] ofTask(Optional<String> argument) {
    return of(argument, "task", KringleQueue.MAX_TASK_BYTES);
  }

  private static byte[] of(Optional<String> argument, String what, int max) {
    return argument
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .orElseGet(() -> limited(System.in, what, max));
  }

  /** All of it, but no more than a node could take: the input may be without end. */
  private static byte[] limited(InputStream in, String what, int max) {
    byte[] bytes;
    try {
      bytes = in.readNBytes(max + 1);
    } catch (IOException unreadable) {
      throw new CommandFailure(
          Exit.FAILED, "cannot read standard input: " + unreadable.getMessage());
    }
    if (bytes.length > max) {
      throw new CommandFailure(
          Exit.FAILED,
          "standard input is larger than " + max + " bytes, the most that a " + what + " can have");
    }
    return bytes;
  }
}
