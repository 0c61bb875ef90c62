package io.kringle.workloads.entities;

import io.kringle.workloads.entities.Journals.Journal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that simulated entities ({@link Journals}) have applied the right commands, once each. */
final class JournalChecker {
  private static final long NEVER = Long.MAX_VALUE;

  /** The command with the id {@code n} has the index {@code n - 1}. */
  private final List<Sent> commands = new ArrayList<>();

  /** A command that adds an entry. */
  static final class Sent {
    final long id;
    private final String key;

    /** Identifies the commands that one node has sent together, without waiting. */
    private final int burst;

    /** Whether it sends a message or starts a timer. */
    boolean hasSequel;

    boolean isTransfer;
    boolean isRejected;
    long acknowledgedNanos = NEVER;

    private Sent(long id, String key, int burst) {
      this.id = id;
      this.key = key;
      this.burst = burst;
    }

    @Override
    public String toString() {
      return "command %d to '%s'".formatted(id, key);
    }
  }

  Sent add(String key, int burst) {
    Sent command = new Sent(commands.size() + 1L, key, burst);
    commands.add(command);
    return command;
  }

  /** Stops expecting the commands that were acknowledged after a time. */
  void keepUntil(long nanos) {
    for (Sent command : commands) {
      if (command.acknowledgedNanos >= nanos) {
        command.acknowledgedNanos = NEVER;
      }
    }
  }

  /** Describes a fault that no later message or timer can repair. */
  Optional<String> violation(Map<String, Journal> journals) {
    Map<Long, Integer> positions = positions(journals);
    for (Sent command : commands) {
      boolean isThere = positions.containsKey(command.id);
      if (!isThere && command.acknowledgedNanos != NEVER) {
        return Optional.of("the acknowledged " + command + " is lost");
      }
      if (isThere
          && Collections.frequency(
                  journals.getOrDefault(command.key, Journals.EMPTY).entries(), command.id)
              > 1) {
        return Optional.of(command + " took effect twice");
      }
      if (isThere && command.isRejected) {
        return Optional.of("the rejected " + command + " took effect");
      }
    }
    return journals.values().stream()
        .flatMap(journal -> disorder(journal.entries(), positions).stream())
        .findFirst();
  }

  private Optional<String> disorder(List<Long> entries, Map<Long, Integer> positions) {
    Map<Integer, Long> lastOfBurst = new HashMap<>();
    Map<String, Integer> lastOfSender = new HashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      long entry = entries.get(i);
      Sent command = commands.get((int) Math.abs(entry) - 1);
      if (positions.getOrDefault(entry, i) != i) {
        return Optional.of(sequel(command, "twice"));
      }
      if (entry > 0 && lastOfBurst.merge(command.burst, entry, Math::max) > entry) {
        return Optional.of(command + " was overtaken by a later one of its node");
      }
      Integer sent = entry < 0 && command.isTransfer ? positions.get(command.id) : null;
      if (sent != null && lastOfSender.merge(command.key, sent, Math::max) > sent) {
        return Optional.of(sequel(command, "after a later one"));
      }
    }
    return Optional.empty();
  }

  private static String sequel(Sent command, String how) {
    return "the %s of %s arrived %s"
        .formatted(command.isTransfer ? "message" : "timer", command, how);
  }

  /** Describes a message or timer that has arrived without its command, or has yet to arrive. */
  Optional<String> pending(Map<String, Journal> journals) {
    Map<Long, Integer> positions = positions(journals);
    return commands.stream()
        .filter(command -> command.hasSequel)
        .filter(command -> positions.containsKey(command.id) != positions.containsKey(-command.id))
        .findFirst()
        .map(command ->
            sequel(command, positions.containsKey(command.id) ? "nowhere" : "without it"));
  }

  /** Returns the first position of each entry in its journal. */
  private static Map<Long, Integer> positions(Map<String, Journal> journals) {
    Map<Long, Integer> positions = new HashMap<>();
    for (Journal journal : journals.values()) {
      for (int i = 0; i < journal.entries().size(); i++) {
        positions.putIfAbsent(journal.entries().get(i), i);
      }
    }
    return positions;
  }
}
