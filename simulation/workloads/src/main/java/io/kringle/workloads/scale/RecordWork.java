package io.kringle.workloads.scale;

import io.kringle.StoreEntry;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Puts and gets records in the scalability simulation. A record's value is its key. */
final class RecordWork implements Work {
  private static final Duration PUT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration GET_INTERVAL = Duration.ofSeconds(5);

  private final ScaleContext context;
  private final List<String> acknowledged = new ArrayList<>();

  RecordWork(ScaleContext context) {
    this.context = context;
  }

  @Override
  public void start(ScaleNode node) {
    context.every(node, PUT_INTERVAL, () -> put(node, context.newName("records/")));
    context.every(
        node,
        GET_INTERVAL,
        () -> context.random().any(acknowledged).ifPresent(key -> get(node, key)));
  }

  private void put(ScaleNode node, String key) {
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "put", Id.ofKey(key)),
            node.kringle().store().put(key, key),
            written -> acknowledged.add(key));
  }

  private void get(ScaleNode node, String key) {
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "get", Id.ofKey(key)),
            node.kringle().store().get(key),
            this::found);
  }

  private void found(StoreEntry entry) {
    if (!entry.text().equals(Optional.of(entry.key()))) {
      context.outcomes().lost("record", entry.key() + " is " + entry.text().orElse("absent"));
    }
  }

  @Override
  public void audit() {
    for (String key : acknowledged) {
      ScaleNode node = context.anyMember();
      context.untilSuccess(
          MeasuredOperation.of(node, "get", Id.ofKey(key)),
          () -> node.kringle().store().get(key),
          this::found);
    }
  }
}
