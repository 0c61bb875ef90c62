package io.kringle.replication.service.collections;

import io.kringle.replication.LenientRequest;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.context.QueueShares;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Confirmations;
import io.kringle.replication.service.collections.CollectionMessage.CollectionReply;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Admits the requests of replicated services at the Raft leader, and confirms their responses. */
final class CollectionLeader implements LeaderDuty {
  /** Bounds the responses that wait until a majority has confirmed the leader. */
  private static final long MAX_UNCONFIRMED_BYTES = 8 << 20;

  final ArcCollections collections;

  private final ArcLeader leader;
  private final QueueShares unconfirmed = new QueueShares(Integer.MAX_VALUE, MAX_UNCONFIRMED_BYTES);

  CollectionLeader(ArcLeader leader, CollectionHandlers handlers, ItemReader itemReader) {
    this.leader = leader;
    this.collections = new ArcCollections(leader, handlers, itemReader);
  }

  /**
   * Passes a request to a collection's handler. The reply is sent only after leadership is
   * confirmed, as a newer leader may have changed the collection.
   */
  void handle(CollectionMessage.CollectionRequest ask, Consumer<Reply> done) {
    Id sender = leader.replica.node.callers.sender();
    leader.replica.node.callers.claim(ask.token());
    Id id = ask.collection();
    Optional<Message> request = collections.decode(ask.request());
    Runnable start =
        () -> {
          String payer = unconfirmed.payer(1, leader.replica.node.callers::token);
          if (unconfirmed.admits(payer, 1)) {
            Consumer<Reply> confirm = confirmer(request, payer, done);
            Runnable handle =
                () -> {
                  // Even a query waits for the changes before it, and for the confirmation of its
                  // leader.
                  leader.replica.node.callers.replicate(leader.replica.node.world.now());
                  collections.handle(sender, ask, request, confirm);
                };
            leader.admit(id, handle, done);
          } else {
            done.accept(new ClientMessage.Busy());
          }
        };
    Reads rows = from -> collections.dryRun(from, id, request, ask.id());
    // The request waits in both its forms.
    int bytes = 2 * ask.request().size();
    // The preparation waits ahead of the request, whose own dry run therefore follows it.
    Consumer<Reply> ignored = rejection -> {};
    request
        .flatMap(known -> collections.preparation(id, known))
        .ifPresent(work ->
            leader.inOrder(id, bytes, rows, () -> leader.admit(id, work, ignored), ignored));
    leader.inOrder(id, bytes, rows, start, done);
  }

  void delete(CollectionMessage.DeleteCollection request, Consumer<Reply> done) {
    leader.admit(request.collection(), () -> collections.delete(request.collection(), done), done);
  }

  /** A commit or a round since the request's arrival spares its reply a round of its own. */
  private Consumer<Reply> confirmer(Optional<Message> request, String payer, Consumer<Reply> done) {
    Confirmations confirmations = leader.leadership.confirmations;
    Confirmations.Mark arrival = confirmations.mark();
    long maxAgeMillis =
        request.orElse(null) instanceof LenientRequest lenient ? lenient.maxAgeMillis() : 0;
    return reply -> {
      if (leader.isSettled()
          && leader.leadership.isCurrent()
          && confirmations.hasLedAt(arrival, maxAgeMillis)) {
        done.accept(reply);
      } else {
        confirmReply(reply, payer, done);
      }
    };
  }

  private void confirmReply(Reply reply, String payer, Consumer<Reply> done) {
    if (leader.isSettled()) {
      int bytes = reply instanceof CollectionReply response ? response.answer().size() : 0;
      unconfirmed.add(payer, bytes);
      leader.confirm(
          same -> same.accept(reply),
          confirmed -> {
            unconfirmed.remove(payer, bytes);
            done.accept(confirmed.equals(reply) ? reply : new ClientMessage.Dropped());
          });
    } else {
      done.accept(new ClientMessage.Dropped());
    }
  }

  @Override
  public boolean hasDeadline() {
    return !collections.suspensions.all().isEmpty()
        || collections.handlers.hasDeadline(leader.replica.range());
  }

  @Override
  public void dryRunSweep(StorageReader reader, List<DecodedRow> rows) {
    rows.stream()
        .filter(row -> StorageKeys.keyOnCollection(row.key()).isPresent())
        .map(DecodedRow::id)
        .distinct()
        .forEach(id -> collections.dryRun(reader, id, Optional.empty(), Optional.empty()));
  }

  @Override
  public void sweep(List<DecodedRow> rows) {
    Set<Id> found = new LinkedHashSet<>();
    for (DecodedRow row : rows) {
      if (CollectionClock.isClock(row.key())) {
        collections.removeUnusedClock(row.id());
      } else if (row.value() instanceof Stored.CollectionItem) {
        found.add(row.id());
      }
    }
    found.forEach(collections::onItemsFound);
  }

  @Override
  public void reset() {
    collections.end();
  }

  @Override
  public void end() {
    collections.end();
  }
}
