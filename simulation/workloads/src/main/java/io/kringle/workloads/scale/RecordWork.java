package io.kringle.workloads.scale;

import io.kringle.StoreEntry;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Puts and gets records in the scalability simulation. A record's value is its key. */
final class RecordWork extends Work {
  /** One call in three is a put. */
  private static final Duration INTERVAL = Duration.ofSeconds(10).dividedBy(3);

  private final List<String> acknowledged = new ArrayList<>();

  RecordWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  @Override
  public void act(Application node) {
    if (context.random().chance(1.0 / 3)) {
      put(node, newName("records/"));
    } else {
      context.random().any(acknowledged).ifPresent(key -> get(node, key));
    }
  }

  private void put(Application node, String key) {
    outcomes.follow(
        MeasuredOperation.of(node, "put", Id.ofKey(key)),
        node.kringle().store().put(key, key),
        written -> acknowledged.add(key));
  }

  private void get(Application node, String key) {
    outcomes.follow(
        MeasuredOperation.of(node, "get", Id.ofKey(key)),
        node.kringle().store().get(key),
        this::found);
  }

  private void found(StoreEntry entry) {
    if (!entry.text().equals(Optional.of(entry.key()))) {
      outcomes.lost("record", entry.key() + " is " + entry.text().orElse("absent"));
    }
  }

  @Override
  public void audit() {
    for (String key : acknowledged) {
      Application node = context.anyCaller().orElseThrow();
      untilSuccess(
          MeasuredOperation.of(node, "get", Id.ofKey(key)),
          () -> node.kringle().store().get(key),
          this::found);
    }
  }
}
