package io.kringle.node.process;

import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Compares Linux's limits of threads and of the size of a file with what a member needs. It runs
 * before the storage opens, because RocksDB aborts the process if it cannot start a thread.
 */
final class ProcessLimitsCheck {
  /**
   * A member has about 50 threads, and under load up to 32 more for reads, 64 for handlers and 16
   * for name lookups. The rest is for transfers of blobs, which take one each.
   */
  private static final int MIN_THREADS = 256;

  /** A write-ahead log grows to the size of several memtables. */
  private static final long MIN_FILE_BYTES = 1 << 30;

  private static final Logger LOG = Logs.get(ProcessLimitsCheck.class);
  private static final long UNLIMITED = Long.MAX_VALUE;

  /** A line of {@code /proc/self/cgroup}: version 1 names the controller, version 2 does not. */
  private static final Pattern CGROUP = Pattern.compile("(?m)^\\d+:(pids|):/(.*)$");

  private ProcessLimitsCheck() {}

  /**
   * Checks the limits of this process. A limit that cannot be read counts as unlimited.
   *
   * @param root the directory that contains {@code proc} and {@code sys}
   * @throws io.kringle.KringleException if the node cannot work within a limit
   */
  static void run(NodeConfig config, Path root) {
    if (config.client()) {
      return;
    }
    String limits = read(root.resolve("proc/self/limits"));
    // The limit of processes does not bind root.
    if (number(read(root.resolve("proc/self/status")), "Uid:") != 0) {
      requireThreads(number(limits, "Max processes"), "'ulimit -u', or LimitNPROC in systemd");
    }
    requireThreads(cgroupThreads(root), "TasksMax in systemd, or the container's pids limit");
    long fileBytes = number(limits, "Max file size");
    if (config.data().isPresent() && fileBytes < MIN_FILE_BYTES) {
      throw ApiFailures.cannotStart(
          ("this process may write files of only %d KiB, and the storage needs 1 GiB:"
                  + " remove the limit with 'ulimit -f unlimited', or LimitFSIZE in systemd")
              .formatted(fileBytes >> 10));
    }
  }

  private static void requireThreads(long limit, String remedy) {
    if (limit < MIN_THREADS) {
      throw ApiFailures.cannotStart(
          "this process may have only %d threads, and a node needs %d or more: allow 4096 with %s"
              .formatted(limit, MIN_THREADS, remedy));
    }
  }

  /** Returns the lowest limit of the process's control group and of those that contain it. */
  private static long cgroupThreads(Path root) {
    long lowest = UNLIMITED;
    Matcher line = CGROUP.matcher(read(root.resolve("proc/self/cgroup")));
    try {
      while (line.find()) {
        Path top = root.resolve("sys/fs/cgroup").resolve(line.group(1));
        Path group = top.resolve(line.group(2));
        for (; group != null && group.startsWith(top); group = group.getParent()) {
          lowest = Math.min(lowest, number(read(group.resolve("pids.max")), ""));
        }
      }
    } catch (InvalidPathException notInThisLocale) {
      LOG.debug("cannot find the control group", notInThisLocale);
    }
    return lowest;
  }

  /** Returns the number that follows a label at the start of a line. */
  private static long number(String text, String label) {
    Matcher found = Pattern.compile("(?m)^" + label + "\\s*(\\d{1,18})\\b").matcher(text);
    return found.find() ? Long.parseLong(found.group(1)) : UNLIMITED;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException absent) {
      return "";
    }
  }
}
