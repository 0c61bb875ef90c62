package io.kringle.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Addresses for nodes that have to be named before they are there. */
public final class FreeAddresses {
  private FreeAddresses() {}

  /** So many of this machine that nothing listens at; no two are the same. */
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
