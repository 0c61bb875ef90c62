package io.kringle.replication.raft;

import io.kringle.replication.context.QueueShares;
import io.kringle.replication.messages.ClientMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Queues reads until a majority has confirmed the leader (ReadIndex; Ongaro 2014, section 6.4). One
 * round of messages serves all reads of a turn; rounds overlap.
 *
 * <p>Invariant: rounds and indexes ascend along the queue.
 */
public final class ReadQueue {
  /** Further reads are rejected. */
  private static final int MAX_WAITING = 16_384;

  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final QueueShares shares = new QueueShares(MAX_WAITING, Long.MAX_VALUE);
  private final Supplier<String> caller;
  private long round;

  /** The latest round that goes to all members. Later ones go to a majority only. */
  private long roundForAll;

  private boolean wanted;
  private boolean hasEnded;

  private record Waiting(
      long round, long index, String payer, Read request, Consumer<ClientMessage.Reply> done) {}

  /** A read that replies from the applied state, now or later. */
  public interface Read {
    void answer(Consumer<ClientMessage.Reply> done);
  }

  /** {@code caller} returns the token of the read that is being added. */
  ReadQueue(Supplier<String> caller) {
    this.caller = caller;
  }

  /** Adds a read, which also waits until {@code index}, the current commit index, is applied. */
  public void add(Read request, long index, Consumer<ClientMessage.Reply> done) {
    if (hasEnded) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    String payer = shares.payer(1, caller);
    if (!shares.admits(payer, 1)) {
      done.accept(new ClientMessage.Busy());
      return;
    }
    shares.add(payer, 0);
    waiting.add(new Waiting(wantRound(), index, payer, request, done));
  }

  /** Requests a round at the end of this turn; returns its number. */
  long wantRound() {
    wanted = true;
    return round + 1;
  }

  /** Starts a round if one was requested; returns whether it did. */
  boolean startRound() {
    boolean begins = wanted;
    wanted = false;
    round += begins ? 1 : 0;
    return begins;
  }

  long round() {
    return round;
  }

  /** Sends a round to all members. It may be the wanted one. */
  void sendToAll(long number) {
    roundForAll = Math.max(roundForAll, number);
  }

  boolean isWantedFromAll() {
    return roundForAll > round;
  }

  long roundForAll() {
    return Math.min(round, roundForAll);
  }

  boolean isWaiting() {
    return !waiting.isEmpty();
  }

  public int size() {
    return waiting.size();
  }

  /** Serves the reads up to the confirmed round and the applied index. */
  void serve(long confirmed, long applied) {
    while (!waiting.isEmpty()
        && waiting.peekFirst().round() <= confirmed
        && waiting.peekFirst().index() <= applied) {
      Waiting first = removeFirst();
      first.request().answer(first.done());
    }
  }

  /** Serves the reads up to the applied index, because a lease confirms all that have arrived. */
  void serveAll(long applied) {
    // A read may add another, which has then arrived after the lease was checked.
    for (int left = waiting.size();
        left > 0 && !waiting.isEmpty() && waiting.peekFirst().index() <= applied;
        left--) {
      Waiting first = removeFirst();
      first.request().answer(first.done());
    }
    wanted &= isWaiting() || isWantedFromAll();
  }

  private Waiting removeFirst() {
    Waiting first = waiting.removeFirst();
    shares.remove(first.payer(), 0);
    return first;
  }

  /** Redirects all reads after a step-down, also those that are added later. */
  public void end() {
    hasEnded = true;
    while (!waiting.isEmpty()) {
      removeFirst().done().accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }
}
