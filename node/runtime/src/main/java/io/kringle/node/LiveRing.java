package io.kringle.node;

import io.kringle.ArcChange;
import io.kringle.IdRange;
import io.kringle.KringleRing;
import io.kringle.Registration;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Implements {@link KringleRing} by tracking the node's ring neighbours. It sends no messages. */
final class LiveRing implements KringleRing {

  private final ChangeListeners<Optional<Arc>, ArcChange> listeners;
  private final BooleanSupplier isServing;

  /** Written in steps only. */
  private volatile Optional<Arc> owned = Optional.empty();

  LiveRing(NodeContext context, BooleanSupplier isServing) {
    this.listeners =
        new ChangeListeners<>(
            "arc listener", context, ArcBacklog::new, () -> List.of(owned), (stack, any) -> {});
    this.isServing = isServing;
  }

  @Override
  public String idOf(String key) {
    return Id.ofKey(Arguments.key(key)).toString();
  }

  @Override
  public Optional<IdRange> arc() {
    return owned.filter(arc -> isServing.getAsBoolean()).map(ArcBacklog::range);
  }

  @Override
  public Registration listen(Consumer<ArcChange> listener) {
    return listeners.add(listener);
  }

  void attach(ProtocolStack stack) {
    RingView ring = stack.ring();
    ring.listen(
        new RingListener() {
          @Override
          public void joined() {
            update(ring);
          }

          @Override
          public void leafSetChanged(LeafSet before, LeafSet after) {
            update(ring);
          }
        });
    update(ring);
    listeners.attach(stack);
  }

  private void update(RingView ring) {
    Optional<Arc> arc = ring.ownsArc() ? Optional.of(ring.leafSet().arc()) : Optional.empty();
    if (!arc.equals(owned)) {
      owned = arc;
      listeners.publish(arc);
    }
  }
}
