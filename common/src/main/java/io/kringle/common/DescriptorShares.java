package io.kringle.common;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The budgets into which a node divides the file descriptors of its process, so that no kind of
 * connection can take those of the storage, or of another kind. Each budget has a minimum, and a
 * percentage of the descriptors beyond {@value #MIN_LIMIT}. A new budget must take its part from
 * the others.
 */
public enum DescriptorShares {
  /** The files of records that the storage keeps open. */
  TABLE_FILES(128, 1, 6),
  /** Connections with members. */
  MEMBERS(48, 1, 7),
  /**
   * Handshakes. As many connections may also be dialling or closing, dialling back, traversing a
   * NAT, and becoming side connections.
   */
  HANDSHAKES(16, 5, 2),
  /** Connections with clients. */
  CLIENTS(64, 1, 27),
  /** The tunnels of clients to other members. */
  TUNNELS(16, 2, 25),
  /** Relayed connections. */
  CIRCUITS(8, 2, 4),
  /** Connections that carry blobs, each with the file that it is sending. */
  BLOBS(20, 2, 8),
  /** Connections of the HTTP gateway. */
  HTTP(96, 1, 18),
  /** Accepted and dialled connections of the gRPC gateway. */
  GRPC(80, 1, 3);

  /** The lowest limit of open files with which a node starts. */
  public static final int MIN_LIMIT = 1_024;

  /**
   * The descriptors outside all budgets: for jars, event loops, the storage's logs, files that are
   * open during one call, and the connections that a full gateway accepts before it closes others.
   */
  static final int RESERVED = 440;

  private static final int LIMIT = readLimit();

  private final int minimum;
  private final int descriptorsEach;
  private final int percent;

  DescriptorShares(int minimum, int descriptorsEach, int percent) {
    this.minimum = minimum;
    this.descriptorsEach = descriptorsEach;
    this.percent = percent;
  }

  /** The JVM has already raised the soft limit to the hard one. Windows has no limit. */
  private static int readLimit() {
    long limit =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? system.getMaxFileDescriptorCount()
            : 0;
    return limit <= 0 ? Integer.MAX_VALUE : (int) Math.min(limit, Integer.MAX_VALUE);
  }

  /** Returns the number of files and sockets that this process may have open. */
  public static int limit() {
    return LIMIT;
  }

  /** Returns the part of a message that tells an operator how to raise the limit. */
  public static String advice(long needed) {
    return "raise the limit to at least "
        + needed
        + " (ulimit -n, LimitNOFILE in systemd, --ulimit nofile in Docker)";
  }

  /** Returns how many files or connections the budget has at this limit of open files. */
  public int of(int limit) {
    return minimum + (int) (Math.max(0L, limit - MIN_LIMIT) * percent / 100 / descriptorsEach);
  }

  /** Returns {@code wanted}, or the budget in this process if that is less. */
  public int fit(int wanted) {
    return Math.min(wanted, of(LIMIT));
  }

  /** Returns the lowest limit of open files at which the budget has {@code wanted}. */
  public long limitFor(int wanted) {
    long extra = Math.max(0L, wanted - minimum) * descriptorsEach;
    return MIN_LIMIT + (extra * 100 + percent - 1) / percent;
  }

  int descriptorsEach() {
    return descriptorsEach;
  }
}
