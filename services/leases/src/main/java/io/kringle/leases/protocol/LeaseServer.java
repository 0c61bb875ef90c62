package io.kringle.leases.protocol;

import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseItem;
import io.kringle.leases.messages.LeaseItem.Silence;
import io.kringle.leases.messages.LeaseItem.TokenCounter;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.NamePage;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTokens;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.replication.service.StoredItems;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Serves the requests for the leases that this node grants, as the leader of their shards. */
final class LeaseServer {

  /** Longer than the election that follows a merge. */
  private static final Duration SILENCES_KEPT = Duration.ofSeconds(10);

  private final ServiceHost node;
  private final Consumer<LeaseMessage.Granted> onLocalGranted;
  private final ReplicatedService<ShardLeader> service;

  /** The state of recently ended terms, by shard; see {@link LeaseExpiry}. */
  private final Map<Id, Map<Silence, Long>> knownSilences = new HashMap<>();

  private long expired;

  LeaseServer(
      ServiceHost node, Duration recoveryDelay, Consumer<LeaseMessage.Granted> onLocalGranted) {
    this.node = node;
    this.onLocalGranted = onLocalGranted;
    service =
        ReplicatedService.of(
                LeaseShards.KIND, context -> new ShardLeader(context, recoveryDelay, this))
            .command(LeaseMessage.Acquire.class, ShardLeader::acquire)
            .command(LeaseMessage.ReleaseDetached.class, ShardLeader::releaseDetached)
            .command(LeaseMessage.Revoke.class, ShardLeader::revoke)
            .command(LeaseMessage.ChangePool.class, ShardLeader::changePool)
            .idempotent(LeaseMessage.Withdraw.class, ShardLeader::withdraw)
            .idempotent(LeaseMessage.RenewDetached.class, ShardLeader::renewDetached)
            .async(LeaseMessage.Renew.class, this::renew)
            .query(ListNames.class, this::list)
            .query(
                LeaseMessage.ListResources.class,
                (shard, query) -> shard.listings().resources(query))
            .query(LeaseMessage.ListSlots.class, (shard, query) -> shard.listings().slots(query))
            .prefetch(
                context -> context.items().prefetchAll(LeaseItem.PREFIX), ReleasedKeys::prefetch)
            .prefetchOthers(this::prefetchOthers)
            .sharded(LeaseShards.ALL, "the lease table", LeaseServer::hasClocks)
            .keepOnDelete(this::nextEpoch)
            .onRestore((_, item) -> LeaseItem.restored(item))
            .start(node);
  }

  ServiceClient client() {
    return service.client();
  }

  /** The clocks of leases and recoveries start with the term, not with the first request. */
  private static boolean hasClocks(StoredItems items, LeaderTerm term) {
    return term.recoveries() > 0 || items.get(TokenCounter.INITIAL.key()).isPresent();
  }

  /**
   * Starts a new epoch of tokens, as after a recovery: fencing tokens must keep growing, and the
   * holders of the deleted leases need time to notice their loss.
   */
  private Map<String, Message> nextEpoch(StoredItems items, LeaderTerm term) {
    TokenCounter counter =
        TokenCounter.afterLoss(
            items.get(TokenCounter.INITIAL.key()).flatMap(item -> item.salvage(TokenCounter.class)),
            term,
            Instant.ofEpochMilli(node.world().wallClock()));
    return Collections.singletonMap(counter.key(), counter);
  }

  private void prefetchOthers(Id addressed, LeaderRequest<?> request) {
    if (request instanceof LeaseMessage.Renew renew) {
      service
          .term(addressed)
          .ifPresent(term -> inTerm(renew, term).forEach(each -> service.prefetch(idOf(each))));
    } else if (request instanceof ListNames query) {
      following(addressed, query).forEach(service::prefetch);
    }
  }

  /** Returns the further shards of a listing that share the log of the addressed one. */
  private List<Id> following(Id addressed, ListNames query) {
    Optional<LeaderTerm> term = service.term(addressed);
    return IntStream.rangeClosed(LeaseShards.ALL.at(addressed) + 1, query.lastShard())
        .limit(ItemLoader.MAX_STATES - 1)
        .mapToObj(LeaseShards.ALL::collection)
        .takeWhile(id -> service.term(id).equals(term))
        .toList();
  }

  /**
   * The response waits only for the changes of the addressed shard. So it ends before another shard
   * that has uncommitted changes, and the sender continues there.
   */
  private Result<NamePage> list(ShardLeader addressed, ListNames query) {
    List<List<Listed>> pages = new ArrayList<>();
    pages.add(addressed.listings().names(query));
    for (Id id : following(addressed.id(), query)) {
      int before = pages.size();
      service.with(
          id,
          leader -> {
            if (!leader.hasUncommittedChanges()) {
              pages.add(leader.listings().names(query));
            }
          });
      if (pages.size() == before) {
        break;
      }
    }

    int lastShard = LeaseShards.ALL.at(addressed.id()) + pages.size() - 1;
    return Result.ok(new NamePage(LeaseListings.merge(pages, query.limit()), lastShard));
  }

  private List<ShardTokens> inTerm(LeaseMessage.Renew renew, LeaderTerm term) {
    return renew.shards().stream()
        .filter(each -> service.term(idOf(each)).equals(Optional.of(term)))
        .toList();
  }

  /** Leadership is confirmed only for the addressed arc, so shards of other arcs are left out. */
  private void renew(
      ShardLeader addressed, LeaseMessage.Renew renew, OpenRequest<LeaseMessage.Renewed> open) {
    LeaderTerm term = addressed.term();
    Callbacks.<ShardTokens, Optional<ShardRenewal>>gather(
        inTerm(renew, term),
        (leases, done) -> renew(renew.client(), leases, done),
        results ->
            open.respondNow(
                new LeaseMessage.Renewed(
                    term.arc(), results.stream().flatMap(Optional::stream).toList())));
  }

  private void renew(
      Optional<Id> client, ShardTokens leases, Consumer<Optional<ShardRenewal>> done) {
    if (!service.with(idOf(leases), leader -> leader.renew(client, leases, done))) {
      done.accept(Optional.empty());
    }
  }

  private static Id idOf(ShardTokens leases) {
    return LeaseShards.ALL.collection(leases.shard());
  }

  /** Tells a waiter that its lease is committed, in a later step even if the waiter is local. */
  void granted(LeaseItem.StoredLease lease) {
    if (lease.node().id().equals(node.ring().self().id())) {
      node.world().after(Duration.ZERO, () -> onLocalGranted.accept(ShardLeader.notice(lease)));
    } else {
      node.world().send(lease.node(), ShardLeader.notice(lease));
    }
  }

  void expired() {
    expired++;
  }

  void ended(Id collection, Map<Silence, Long> known) {
    if (!known.isEmpty()) {
      knownSilences.put(collection, known);
      node.world().after(SILENCES_KEPT, () -> knownSilences.remove(collection, known));
    }
  }

  Map<Silence, Long> knownSilences(Id collection) {
    return knownSilences.getOrDefault(collection, Collections.emptyMap());
  }

  long expiredCount() {
    return expired;
  }

  List<String> warnings() {
    return service.map(ShardLeader::warning).stream().flatMap(Optional::stream).limit(1).toList();
  }

  void checkInvariants() {
    service.loaded().forEach(ShardLeader::checkInvariants);
  }
}
