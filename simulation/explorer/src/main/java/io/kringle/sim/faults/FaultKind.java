package io.kringle.sim.faults;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** What may be done to the nodes of an exploration, and to what is between them. */
public enum FaultKind {
  /** Processes end without a word, one or many at once; most come back. */
  CRASH,
  /** A crash takes the disk along at times, though never so many that records are lost. */
  DISK_LOSS,
  /** New nodes come. */
  JOIN,
  /** Nodes stop in order, to come back; most do. */
  LEAVE,
  /** Nodes leave for good, once others keep what they kept; and what is on their disks is gone. */
  DRAIN,
  /** Nodes do nothing for a while, and then go on. */
  PAUSE,
  /** Machines are suspended, and their network comes back after them. */
  SUSPENSION,
  /** Clocks run at different rates. */
  DRIFT,
  /** Messages are lost. */
  LOSS,
  /** Messages arrive twice. */
  DUPLICATION,
  /** Messages overtake each other. */
  REORDERING,
  /** Links are cut: some, one way, all of a node, or between two parts of the ring. */
  PARTITION,
  /** A disk takes long to write something down. */
  SLOW_DISK,
  /** A disk has no room for values, and says so; or what is written to it fails without warning. */
  FULL_DISK,
  /** A bit of a record is not what it was, though never of so many that records are lost. */
  BIT_ROT,
  /** Some messages cannot be handled by any member of a group, however often they are tried. */
  POISON,
  /**
   * A node is stopped, its disk is put back to how it was before, and the node starts again: never
   * so that no other recognises it.
   */
  DISK_ROLLBACK,
  /** A bit in the middle of a write-ahead log is not what it was, and then the node starts anew. */
  LOG_ROT;

  /** As it is written on the command line. */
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
