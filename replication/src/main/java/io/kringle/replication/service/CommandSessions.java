package io.kringle.replication.service;

import io.kringle.replication.CommandId;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Assigns ids to a caller's commands to replicated services, so that retries are recognized. A
 * session has one command in flight, like a slot of NFSv4.1 (RFC 8881, section 2.10.6), and is
 * reused for the next command of the same type and collection. So a late copy never overtakes the
 * next command of a sequential caller.
 */
final class CommandSessions {
  private static final int MAX_IDLE = Receipts.MAX_COUNT;

  private final World world;

  /** Least recently used first. Invariant: no queue is empty. */
  private final Map<Scope, Deque<Long>> idle = new LinkedHashMap<>();

  private int idleCount;
  private long sequence;

  private record Scope(Id collection, Class<?> type) {}

  CommandSessions(World world) {
    this.world = world;
  }

  CommandId acquire(Id collection, LeaderRequest<?> command) {
    Scope lane = new Scope(collection, command.getClass());
    return new CommandId(
        idle.containsKey(lane) ? take(lane) : world.random().nextLong(), ++sequence);
  }

  void release(Id collection, LeaderRequest<?> command, CommandId id) {
    Scope lane = new Scope(collection, command.getClass());
    Deque<Long> sessions = Optional.ofNullable(idle.remove(lane)).orElseGet(ArrayDeque::new);
    sessions.push(id.session());
    idle.put(lane, sessions);
    if (++idleCount > MAX_IDLE) {
      take(idle.keySet().iterator().next());
    }
  }

  private long take(Scope lane) {
    Deque<Long> sessions = Objects.requireNonNull(idle.get(lane));
    if (sessions.size() == 1) {
      idle.remove(lane);
    }
    idleCount--;
    return sessions.pop();
  }
}
