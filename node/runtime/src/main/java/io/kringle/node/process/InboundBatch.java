package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import io.kringle.common.access.Grant;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.Step;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Combines the network events of one event loop iteration into one actor message, in order. This
 * saves most of the mailbox's cost. Used on the event loop only.
 */
final class InboundBatch implements Inbound {
  private final CompletableFuture<ActorRef<ActorCommand>> node;
  private final ActorCommand announcement = new ActorCommand.Inbound(this::take);
  private List<Step> waiting = new ArrayList<>();
  private volatile Optional<Reachability.CutOff> cutOff = Optional.empty();

  InboundBatch(CompletableFuture<ActorRef<ActorCommand>> node) {
    this.node = node;
  }

  private record Received(Peer from, Grant grant, Message message) implements Step {
    @Override
    public void run(ProtocolStack stack) {
      stack.received(from, grant, message);
    }

    @Override
    public String description() {
      return "a message " + message.getClass().getSimpleName();
    }
  }

  @Override
  public void received(Peer from, Message message) {
    received(from, Grant.OPEN, message);
  }

  @Override
  public void received(Peer from, Grant grant, Message message) {
    add(new Received(from, grant, message));
  }

  @Override
  public void declined(Peer member, List<Message> unsent) {
    add(stack -> stack.declined(member, unsent));
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    add(stack -> stack.unreachable(peer, reason));
  }

  @Override
  public void tunnelFailed(Peer peer, String reason) {
    add(stack -> stack.tunnelFailed(peer, reason));
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    add(stack -> stack.contactFailed(endpoint, reason));
  }

  @Override
  public void contactRefused(Endpoint endpoint, String reason) {
    add(stack -> stack.contactRefused(endpoint, reason));
  }

  @Override
  public void otherRing(Endpoint endpoint, OtherRing ring, String reason) {
    add(stack -> stack.otherRing(endpoint, ring, reason));
  }

  @Override
  public void claimed(Endpoint member, String reason) {
    add(stack -> stack.claimed(member, reason));
  }

  @Override
  public void contactIsSelf(Endpoint endpoint) {
    add(stack -> stack.contactIsSelf(endpoint));
  }

  @Override
  public void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    cutOff = Optional.of(new Reachability.CutOff(certain, reason));
    add(stack -> stack.dialBackFailed(endpoint, certain, reason));
  }

  /** Returns the last failed dial-back. Thread-safe. */
  Optional<Reachability.CutOff> cutOff() {
    return cutOff;
  }

  /** Runs a task of the transport, in order with its events. */
  void execute(Runnable task) {
    add(stack -> task.run());
  }

  @Override
  public void connectionRejected(String remote, String reason) {
    add(stack -> stack.connectionRejected(remote, reason));
  }

  @Override
  public void duplicateDetected(String reason) {
    add(stack -> stack.duplicateDetected(reason));
  }

  private void add(Step step) {
    waiting.add(step);
    if (waiting.size() == 1) {
      node.join().tell(announcement);
    }
  }

  private List<Step> take() {
    List<Step> taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }
}
