package io.kringle.cli.support;

import io.kringle.node.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads the payload of a request from an argument or, if that is absent, from standard input. */
public final class Payloads {
  private Payloads() {}

  public static byte[] read(Optional<String> argument) {
    return read(argument, "value", NodeConfig.MAX_VALUE_BYTES);
  }

  /** Reads at most {@code maxBytes}, since the input may be endless. */
  public static byte[] read(Optional<String> argument, String name, int maxBytes) {
    if (argument.isPresent()) {
      return argument.get().getBytes(StandardCharsets.UTF_8);
    }
    try {
      byte[] bytes = System.in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw CommandFailure.failed(
            "standard input is larger than " + maxBytes + " bytes, the maximum size of a " + name);
      }
      return bytes;
    } catch (IOException e) {
      throw CommandFailure.failed("cannot read standard input: " + e.getMessage());
    }
  }
}
