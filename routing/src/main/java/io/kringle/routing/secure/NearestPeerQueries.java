package io.kringle.routing.secure;

import io.kringle.common.Deadline;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import io.kringle.routing.table.RoutingContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queries peers for the nodes that they know near a key. Retries once after a timeout, in case the
 * query was lost.
 *
 * <p>Invariant: each query has a deadline.
 */
final class NearestPeerQueries {
  /** The timeout of the retry. Fixed, since round-trip estimates may come from a hostile node. */
  private static final long LAST_TIMEOUT = Duration.ofSeconds(1).toNanos();

  private final RoutingContext node;
  private final AddressBook book;
  private final Map<Long, Query> requests = new LinkedHashMap<>();

  NearestPeerQueries(RoutingContext node, AddressBook book) {
    this.node = node;
    this.book = book;
  }

  /** Receives the outcome of a query. */
  interface Outcome {
    /** May follow {@link #late}. */
    void answered(Peer peer, List<SignedPeer> named);

    /** The first attempt has timed out. */
    void late(Peer peer);

    void silent(Peer peer);
  }

  void ask(Peer peer, Id key, Outcome outcome) {
    Query request = new Query(node.sequences.next(), peer, key, outcome);
    requests.put(request.sequence, request);
    request.send(node.trips.timeout(peer.id()));
  }

  /** Handles a reply, unless its query has ended or was sent to another peer. */
  void answered(Peer from, long sequence, List<SignedPeer> named) {
    Query request = requests.get(sequence);
    if (request != null && request.peer.equals(from)) {
      requests.remove(sequence);
      node.deadlines.cancel(request);
      request.outcome.answered(from, named);
    }
  }

  void checkInvariants() {
    for (Query request : requests.values()) {
      Invariant.holds(
          request.isSet(), "a query for nearby nodes has no deadline, so it could wait forever");
    }
  }

  private final class Query extends Deadline {
    private final long sequence;
    private final Peer peer;
    private final Id key;
    private final Outcome outcome;
    private boolean isLast;

    Query(long sequence, Peer peer, Id key, Outcome outcome) {
      this.sequence = sequence;
      this.peer = peer;
      this.key = key;
      this.outcome = outcome;
    }

    /** A query that cannot be sent counts as lost. */
    void send(long timeout) {
      node.world.send(peer, book.request(sequence, key));
      node.deadlines.set(this, timeout);
    }

    @Override
    protected void expire() {
      if (isLast) {
        requests.remove(sequence);
        outcome.silent(peer);
      } else {
        isLast = true;
        send(LAST_TIMEOUT);
        outcome.late(peer);
      }
    }
  }
}
