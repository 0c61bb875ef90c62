package io.kringle.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Finds free local addresses for nodes that must be configured before they start. */
public final class FreeAddresses {
  private FreeAddresses() {}

  /** Returns distinct local addresses on which nothing listens. */
  public static List<String> of(int count) {
    List<ServerSocket> open = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        open.add(new ServerSocket(0));
      }
      List<String> found =
          open.stream().map(socket -> "127.0.0.1:" + socket.getLocalPort()).toList();
      for (ServerSocket socket : open) {
        socket.close();
      }
      return found;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
