package io.kringle.pubsub.protocol.support;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.function.Consumer;

/** The dependencies shared by all topic components of a node. */
public record TopicsContext(
    World world,
    RingView ring,
    Routing routing,
    Ledgers ledgers,
    TopicsConfig config,
    TopicsCounters counters,
    PageFetcher pages,
    MessageChunks chunks,
    ChildSender children,
    CachedPayloads payloads) {

  public Peer self() {
    return ring.self();
  }

  public boolean isSelf(Id id) {
    return ring.self().id().equals(id);
  }

  public Timer after(Duration delay, Runnable task) {
    return world.after(delay, task);
  }

  public void later(Runnable callback) {
    world.after(Duration.ZERO, callback);
  }

  public Duration ledgerTimeout() {
    return config.publishTimeout();
  }

  public void read(Id ledger, long after, Consumer<Result<Ledgers.Page>> done) {
    ledgers.read(ledger, after, ledgerTimeout(), done);
  }

  public void append(Id ledger, Bytes item, Consumer<Result<Ledgers.Appended>> done) {
    ledgers.append(ledger, item, ledgerTimeout(), done);
  }

  public void retain(Id ledger, Retention retention, Consumer<Result<Retention>> done) {
    ledgers.retain(ledger, retention, ledgerTimeout(), done);
  }
}
