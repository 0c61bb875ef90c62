package io.kringle.routing;

import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Wraps routing to {@linkplain World#guard contain} the exceptions of features' callbacks. */
public record GuardedRouting(World world, Routing routing) implements Routing {
  @Override
  public void ask(Id key, Message request, AskOptions options, Consumer<Result<Message>> done) {
    routing.ask(key, request, options, world.guard(done));
  }

  @Override
  public void ask(Peer peer, Message request, AskOptions options, Consumer<Result<Message>> done) {
    routing.ask(peer, request, options, world.guard(done));
  }

  @Override
  public void route(Id key, Message message) {
    routing.route(key, message);
  }

  @Override
  public void tell(Peer peer, SentOnce message) {
    routing.tell(peer, message);
  }

  @Override
  public OptionalLong roundTripNanos(Id peer) {
    return routing.roundTripNanos(peer);
  }

  @Override
  public List<Peer> contacts() {
    return routing.contacts();
  }

  @Override
  public <M extends Message> void onDeliver(Class<M> type, DeliveryHandler<M> handler) {
    routing.onDeliver(type, handler);
  }

  @Override
  public <M extends Message> void onForward(Class<M> type, ForwardHook<M> hook) {
    routing.onForward(type, hook);
  }
}
