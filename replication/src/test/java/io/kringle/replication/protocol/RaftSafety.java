package io.kringle.replication.protocol;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Peer;
import java.util.HashMap;
import java.util.Map;

/** Checks that each term has one leader, and that all replicas commit the same entries. */
final class RaftSafety {
  private final Map<Position, Peer> leaders = new HashMap<>();
  private final Map<Position, Bytes> committed = new HashMap<>();
  private final KryoCodec checker;

  private record Position(long arc, long number) {}

  RaftSafety(KryoCodec checker) {
    this.checker = checker;
  }

  /** Checks one replica; {@code checked} has the commit indexes of its node at the last check. */
  void check(Peer peer, RaftGroup group, Map<Long, Long> checked) {
    if (group.replica.isLeader()) {
      Peer known = leaders.putIfAbsent(new Position(group.replica.arc, group.replica.term()), peer);
      if (known != null && !Configuration.same(known, peer)) {
        throw new IllegalStateException("two leaders of " + group + ": " + known);
      }
    }
    Long before = checked.put(group.replica.arc, group.replica.commit());
    boolean further = before == null || before != group.replica.commit();
    if (further && group.replica.commit() > group.replica.log.base()) {
      Entry entry = group.replica.log.entry(group.replica.commit());
      Bytes bytes = Bytes.of(checker.encode(entry));
      Bytes known =
          committed.putIfAbsent(new Position(group.replica.arc, group.replica.commit()), bytes);
      if (known != null && !known.equals(bytes)) {
        throw new IllegalStateException(group + " has another entry at " + group.replica.commit());
      }
    }
  }

  void forget() {
    committed.clear();
    leaders.clear();
  }
}
