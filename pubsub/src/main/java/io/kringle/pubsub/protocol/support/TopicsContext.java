package io.kringle.pubsub.protocol.support;

import io.kringle.Retention;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.common.io.Logs;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The dependencies shared by all topic components of a node. */
public record TopicsContext(
    World world,
    RingView ring,
    Routing routing,
    Ledgers ledgers,
    ServiceHost services,
    TopicsConfig config,
    TopicsCounters counters,
    PageFetcher pages,
    MessageChunks chunks,
    MessageKeys keys,
    ChildSender children,
    CachedPayloads payloads,
    StuckConsumers stuck) {
  private static final Logger LOG = Logs.get(TopicsContext.class);

  public Peer self() {
    return ring.self();
  }

  public boolean isSelf(Id id) {
    return ring.self().id().equals(id);
  }

  /** Returns the token that is charged for what a peer asks for. A member has none. */
  public String tokenOf(Peer peer) {
    return tokenOf(world, peer);
  }

  /** As {@link #tokenOf(Peer)}, for a component without a context. */
  public static String tokenOf(World world, Peer peer) {
    Grant grant = world.links().grant(peer);
    // Otherwise a client could escape its share by closing its connection behind a request.
    return peer.isClient() && grant.equals(Grant.NOTHING)
        ? "of a disconnected client"
        : grant.label();
  }

  /** Returns why a client's current token does not let it subscribe; empty without a connection. */
  public Optional<String> subscriptionDenial(Peer client, String topic) {
    Grant grant = world.links().grant(client);
    return grant.equals(Grant.NOTHING)
        ? Optional.empty()
        : grant.topicDenial(grant.has(Role.WORK) ? Role.WORK : Role.READ, topic);
  }

  public Timer after(Duration delay, Runnable task) {
    return world.after(delay, task);
  }

  public void later(Runnable callback) {
    world.after(Duration.ZERO, callback);
  }

  /** Fails an operation in a later step. */
  public <T> void fail(Consumer<Result<T>> done, Failure.Kind kind, String message) {
    later(() -> done.accept(Result.failed(kind, message)));
  }

  /** Returns the leader of a ledger, if it is known and is not this node. */
  public Optional<Peer> otherLeader(Id ledger) {
    return ledgers.leader(ledger).filter(peer -> !isSelf(peer.id()));
  }

  /** Counts and logs an exception of a subscriber; {@code call} says what it was handling. */
  public void subscriberFailed(String topic, String call, RuntimeException thrown) {
    counters.failing++;
    LOG.warn("a subscriber of {} threw an exception for {}", topic, call, thrown);
  }

  public Duration ledgerTimeout() {
    return config.publishTimeout();
  }

  public Async<Ledgers.Page> read(LedgerName ledger, long after) {
    return done -> ledgers.read(ledger, after, ledgerTimeout(), done);
  }

  public Async<Ledgers.Summary> describe(LedgerName ledger) {
    return done -> ledgers.describe(ledger, ledgerTimeout(), done);
  }

  /** Returns the client of the service that keeps the offsets of consumers. */
  public ServiceClient consumers() {
    return services.client(ConsumerMessage.KIND).orElseThrow();
  }

  /** Sends a request to the node that keeps the offset of a consumer. */
  public <R extends Message> Async<R> call(IndexEntry consumer, LeaderRequest<R> request) {
    return done ->
        consumers().call(ConsumerMessage.collection(consumer), request, ledgerTimeout(), done);
  }

  public Async<Retention> retain(LedgerName ledger, Retention retention) {
    return done -> ledgers.retain(ledger, retention, ledgerTimeout(), done);
  }
}
