package io.kringle.common.io;

import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Explains why a server cannot listen: the cause, and then the way out. The JDK, Netty and gRPC
 * each wrap the text of the system in their own way.
 */
public final class ListenFailures {
  private static final int MAX_CAUSES = 16;

  private ListenFailures() {}

  /** Returns one line for an operator, without the name of an exception. */
  public static String explain(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    Throwable root = causes.getLast();
    if (root instanceof UnknownHostException || root instanceof UnresolvedAddressException) {
      return ConnectionFailures.UNKNOWN_HOST;
    }
    String reason = FileFailures.explain(root).replaceFirst(ConnectionFailures.EPOLL_PREFIX, "");
    if (reason.matches("Address (already )?in use.*")) {
      return "the port is in use: stop the process that has it ('ss -ltnp' names it), or choose"
          + " another port";
    } else if (reason.matches("(Can.?.t assign requested address|Address not available).*")) {
      return "this machine has no such address: choose one of its own, or 0.0.0.0 for all";
    } else if (reason.startsWith("Permission denied")) {
      return "this user may not listen on the port: choose one from 1024 on";
    }
    return root.equals(failure) || failure.getMessage() == null
        ? reason
        : FileFailures.explain(failure);
  }
}
