package io.kringle.pubsub.protocol.broadcast;

import io.kringle.KringleBroadcasts;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.RingWideMessage.BroadcastRequest;
import io.kringle.pubsub.messages.RingWideMessage.BroadcastResponse;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Forwards a broadcast to nodes that each cover a share of an id range, and sums their responses.
 *
 * <p>If the node of a share does not respond, the share goes to the new owner of that node's id,
 * which covers as much of it as it can. Each share gets three quarters of the remaining time.
 *
 * <p>A node is counted only in its response to the first sender, so the sum is never too high. The
 * sum is exact if all shares responded and no node received the message twice.
 */
public final class BroadcastRelay {
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(20);

  private final World world;
  private final RingView ring;
  private final Routing routing;
  private final BroadcastRequest spread;
  private final long deadline;
  private final Consumer<BroadcastResponse> done;
  private int nodes;
  private boolean exact;
  private int depth;
  private int waiting;

  /** Creates a relay; {@code isNew} is false if this node has received the message before. */
  public BroadcastRelay(
      World world,
      RingView ring,
      Routing routing,
      BroadcastRequest spread,
      boolean isNew,
      Consumer<BroadcastResponse> done) {
    this.world = world;
    this.ring = ring;
    this.routing = routing;
    this.spread = spread;
    this.deadline = world.now() + Duration.ofMillis(spread.timeoutMillis()).toNanos();
    this.done = done;
    this.nodes = isNew ? 1 : 0;
    this.exact = isNew;
  }

  /** Forwards the broadcast, and returns the number of messages sent. */
  public int begin(List<Peer> known) {
    List<BroadcastRanges.Share> shares =
        BroadcastRanges.of(ring.self(), known, spread.from(), spread.to());
    if (spread.hops() >= KringleBroadcasts.MAX_HOPS || isLate()) {
      exact &= shares.isEmpty();
      shares = List.of();
    }
    waiting = shares.size();
    shares.forEach(this::forward);
    if (waiting == 0) {
      end();
    }
    return shares.size();
  }

  private void forward(BroadcastRanges.Share share) {
    BroadcastRequest part = part(share);
    routing.ask(
        share.node(), part, timeout(part), answer -> reported(answer, () -> reroute(share)));
  }

  /** Sends the share to the current owner of the unresponsive node's id. */
  private void reroute(BroadcastRanges.Share share) {
    exact = false;
    if (isLate()) {
      partEnded();
    } else {
      BroadcastRequest part = part(share);
      routing.ask(
          share.node().id(), part, timeout(part), answer -> reported(answer, this::partEnded));
    }
  }

  private BroadcastRequest part(BroadcastRanges.Share share) {
    return new BroadcastRequest(
        spread.id(),
        spread.origin(),
        share.from(),
        share.to(),
        spread.hops() + 1,
        threeQuarters().toMillis(),
        spread.payload(),
        spread.token());
  }

  private static AskOptions timeout(BroadcastRequest part) {
    return AskOptions.within(Duration.ofMillis(part.timeoutMillis()));
  }

  private Duration threeQuarters() {
    return Duration.ofNanos(deadline - world.now()).multipliedBy(3).dividedBy(4);
  }

  private boolean isLate() {
    return threeQuarters().compareTo(MIN_TIMEOUT) < 0;
  }

  private void reported(Result<Message> answer, Runnable otherwise) {
    if (answer instanceof Result.Ok<Message> ok && ok.value() instanceof BroadcastResponse part) {
      nodes = Math.min(RingWideMessage.MAX_NODES, nodes + part.nodes());
      exact &= part.exact();
      depth = Math.max(depth, Math.min(part.depth(), KringleBroadcasts.MAX_HOPS - 1) + 1);
      partEnded();
    } else {
      otherwise.run();
    }
  }

  private void partEnded() {
    waiting--;
    if (waiting == 0) {
      end();
    }
  }

  private void end() {
    done.accept(new BroadcastResponse(nodes, exact, depth));
  }
}
