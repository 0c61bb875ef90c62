package io.kringle.workloads.scale;

import io.kringle.StoreChange;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Watches a key prefix, and puts records below it, in the scalability simulation. */
final class WatchWork implements Work {
  private static final Duration PUT_INTERVAL = Duration.ofSeconds(20);

  private final ScaleContext context;
  private final DeliveryChecker changes = new DeliveryChecker("change");

  /** The nodes whose watches are not current yet. */
  private final Set<ScaleNode> catchingUp = new HashSet<>();

  WatchWork(ScaleContext context) {
    this.context = context;
  }

  @Override
  public void prepare(ScaleNode node) {
    String prefix = node.team() + "/";
    catchingUp.add(node);
    context.untilSuccess(
        MeasuredOperation.of(node, "watch"),
        () -> node.kringle().store().watchPrefix(prefix, change -> changed(node, prefix, change)),
        watch -> changes.listening(prefix, node));
  }

  @Override
  public boolean isPrepared() {
    return catchingUp.stream().allMatch(ScaleNode::hasDeparted);
  }

  @Override
  public void start(ScaleNode node) {
    context.every(node, PUT_INTERVAL, () -> put(node, node.team() + "/"));
  }

  private void put(ScaleNode node, String prefix) {
    String key = context.newName(prefix);
    changes.sending(prefix, key);
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "put", Id.ofKey(key)),
            node.kringle().store().put(key, key),
            written -> changes.acknowledged(key));
  }

  private void changed(ScaleNode node, String prefix, StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      changes.received(node, entry.key());
    } else if (change instanceof StoreChange.Reset reset) {
      changes.waive(node, key -> key.startsWith(prefix) && reset.affects(key));
    } else {
      catchingUp.remove(node);
    }
  }

  @Override
  public void check() {
    changes.check(context.outcomes());
  }
}
