package io.kringle.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The kinds of faults that a simulation can inject. */
public enum FaultKind {
  /** One or more processes crash; most restart. */
  CRASH,
  /** Some crashes lose the disk, but never so many that records are lost. */
  DISK_LOSS,
  /** New nodes join. */
  JOIN,
  /** Nodes stop gracefully; most restart. */
  LEAVE,
  /** Nodes hand over their replicas, leave permanently, and erase their disks. */
  DRAIN,
  /** Nodes pause, and then continue. */
  PAUSE,
  /** Machines are suspended, and their network resumes later than they do. */
  SUSPENSION,
  /** Clocks run at different rates. */
  DRIFT,
  /** Messages are lost. */
  LOSS,
  /** Messages arrive twice. */
  DUPLICATION,
  /** Messages overtake each other. */
  REORDERING,
  /** Links are cut: random links, one direction, all links of a node, or between two groups. */
  PARTITION,
  /** A disk commits slowly, or its flushes and compactions fall behind. */
  SLOW_DISK,
  /** A disk reports that it is full, or writes fail without warning. */
  FULL_DISK,
  /** A bit of a record flips, but never on so many disks that records are lost. */
  BIT_ROT,
  /** Some messages fail at every member of a group, on every attempt. */
  POISON,
  /** A node restarts from an earlier copy of its disk, or its disk has lied about a sync. */
  DISK_ROLLBACK,
  /** A bit flips in the middle of a write-ahead log, and the node restarts. */
  LOG_ROT,
  /** Machines lose power, and with it what they have not synced. They return in any order. */
  POWER_CUT;

  /** Returns the name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Parses {@code all} or a comma-separated list of kinds.
   *
   * @throws IllegalArgumentException if a kind is unknown
   */
  public static Set<FaultKind> parse(String list) {
    List<String> known = Stream.of(values()).map(FaultKind::word).toList();
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    for (String word : list.equals("all") ? known : List.of(list.split(","))) {
      if (!known.contains(word)) {
        throw new IllegalArgumentException(
            "unknown fault '%s'; use all, or any of %s".formatted(word, String.join(",", known)));
      }
      kinds.add(values()[known.indexOf(word)]);
    }
    return kinds;
  }
}
