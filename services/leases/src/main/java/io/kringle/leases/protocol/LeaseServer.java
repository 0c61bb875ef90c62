package io.kringle.leases.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.leases.messages.LeaseItem;
import io.kringle.leases.messages.LeaseItem.Silence;
import io.kringle.leases.messages.LeaseItem.TokenCounter;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTickets;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Serves the requests for the leases that this node grants, as the leader of their shards. */
final class LeaseServer implements ItemCollections.Handler, ShardLeader.Observer {

  private static final List<Class<? extends Message>> REQUEST_TYPES =
      List.of(
          LeaseMessage.Acquire.class,
          LeaseMessage.Renew.class,
          LeaseMessage.Withdraw.class,
          LeaseMessage.ByToken.class,
          LeaseMessage.ChangePool.class,
          LeaseMessage.ListNames.class,
          LeaseMessage.ListResources.class,
          LeaseMessage.ListSingletons.class,
          LeaseMessage.ListSlots.class);

  /** Longer than the election that follows a merge. */
  private static final Duration SILENCES_KEPT = Duration.ofSeconds(10);

  private final CollectionContext node;
  private final Consumer<LeaseMessage.Granted> localGrants;
  private final LedCollections<ShardLeader> leaders;

  /** The state of recently ended terms, by shard; see {@link LeaseExpiry}. */
  private final Map<Id, Map<Silence, Long>> knownSilences = new HashMap<>();

  private boolean isLoadScheduled;
  private long expired;

  LeaseServer(
      CollectionContext node, Duration recoveryDelay, Consumer<LeaseMessage.Granted> localGrants) {
    this.node = node;
    this.localGrants = localGrants;
    leaders =
        new LedCollections<>(
            node,
            (scope, id, term) ->
                new ShardLeader(
                    scope,
                    id,
                    term,
                    recoveryDelay,
                    knownSilences.getOrDefault(id, Collections.emptyMap()),
                    this));
  }

  @Override
  public List<Class<? extends Message>> requestTypes() {
    return REQUEST_TYPES;
  }

  @Override
  public String describe(Id collection) {
    return "shard " + LeaseShards.IDS.indexOf(collection) + " of the lease table";
  }

  /**
   * Starts a new epoch of tokens, as after a recovery: fencing tokens must keep growing, and the
   * holders of the deleted leases need time to notice their loss.
   */
  @Override
  public List<ItemCollections.Item> remainder(Id collection, int recoveries) {
    TokenCounter counter =
        node.collections()
            .item(collection, TokenCounter.INITIAL.key())
            .flatMap(value -> CollectionView.salvage(node.codec(), TokenCounter.class, value))
            .orElseGet(() -> TokenCounter.INITIAL.nextEpoch(recoveries))
            .nextEpoch(recoveries);
    return List.of(new ItemCollections.Item(counter.key(), Bytes.of(node.codec().encode(counter))));
  }

  @Override
  public void onRequest(Id collection, Message request, Consumer<Message> answer) {
    Optional<LeaderTerm> term = node.collections().term(collection);
    if (term.isEmpty() || !LeaseShards.IDS.contains(collection)) {
      answer.accept(
          new LeaseMessage.Denied(
              Failure.Kind.UNAVAILABLE,
              "this node is not the leader of the requested shard of the lease table"));
    } else if (request instanceof LeaseMessage.Renew renew) {
      renew(term.get(), renew, answer);
    } else {
      leaders.with(collection, leader -> leader.onRequest(request, answer));
    }
  }

  /** Leadership is confirmed only for the addressed arc, so shards of other arcs are left out. */
  private void renew(LeaderTerm term, LeaseMessage.Renew renew, Consumer<Message> answer) {
    List<ShardTickets> here =
        renew.shards().stream()
            .filter(each -> node.collections().term(idOf(each)).equals(Optional.of(term)))
            .toList();
    List<Optional<ShardRenewal>> results = new ArrayList<>();
    Runnable answerIfComplete =
        () -> {
          if (results.size() == here.size()) {
            answer.accept(
                new LeaseMessage.Renewed(
                    term.arc(), results.stream().flatMap(Optional::stream).toList()));
          }
        };
    answerIfComplete.run();
    for (ShardTickets tickets : here) {
      Consumer<Optional<ShardRenewal>> done =
          result -> {
            results.add(result);
            answerIfComplete.run();
          };
      if (!leaders.with(idOf(tickets), leader -> leader.renew(tickets, done))) {
        done.accept(Optional.empty());
      }
    }
  }

  private static Id idOf(ShardTickets tickets) {
    return LeaseShards.IDS.get(tickets.shard());
  }

  @Override
  public void onLeadershipChanged() {
    leaders.changed();
    if (!isLoadScheduled) {
      isLoadScheduled = true;
      node.world().after(Duration.ZERO, this::load);
    }
  }

  /** Starts the clocks of leases and recoveries with the term, not with the first request. */
  private void load() {
    isLoadScheduled = false;
    String counter = LeaseItem.TokenCounter.INITIAL.key();
    for (Id shard : LeaseShards.IDS) {
      node.collections()
          .term(shard)
          .filter(
              term -> term.recoveries() > 0 || node.collections().item(shard, counter).isPresent())
          .ifPresent(term -> leaders.load(shard));
    }
  }

  @Override
  public void onItemsFound(Id collection) {
    // Shards are loaded when the term starts, and have their own timers.
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return leaders.hasDeadline(range);
  }

  /** Only pools and counters are restored: the holders and waiters belong to the original ring. */
  @Override
  public Optional<Bytes> restoredValue(ItemCollections.Item item) {
    return LeaseItem.isOfSession(item.key()) ? Optional.empty() : Optional.of(item.value());
  }

  @Override
  public void granted(LeaseItem.Ticket ticket) {
    if (ticket.node().id().equals(node.ring().self().id())) {
      localGrants.accept(ShardLeader.notice(ticket));
    } else {
      node.world().send(ticket.node(), ShardLeader.notice(ticket));
    }
  }

  @Override
  public void expired(LeaseItem.Ticket ticket) {
    expired++;
  }

  @Override
  public void ended(Id collection, Map<Silence, Long> known) {
    if (!known.isEmpty()) {
      knownSilences.put(collection, known);
      node.world().after(SILENCES_KEPT, () -> knownSilences.remove(collection, known));
    }
  }

  long expiredCount() {
    return expired;
  }

  List<String> warnings() {
    return leaders.map(ShardLeader::warning).stream().flatMap(Optional::stream).limit(1).toList();
  }

  void checkInvariants() {
    leaders.all().forEach(ShardLeader::checkInvariants);
  }
}
