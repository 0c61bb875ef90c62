package io.kringle.workloads.pubsub;

import io.kringle.Retention;
import io.kringle.node.config.StackConfig;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.stack.StackSettings;
import java.util.List;

/**
 * Random topic settings for one simulation run. They make rare events frequent: deep trees, and
 * subscribers that fall behind the cache of every node.
 *
 * @param stack the settings of every node
 * @param limited the retention of every second topic
 */
record TopicsSettings(StackConfig stack, Retention limited) {
  private static final List<Integer> FAN_OUTS = List.of(1, 2, 16);
  private static final List<Integer> HISTORIES = List.of(1, 8, 256);
  private static final List<Integer> KEPT = List.of(1, 5, 50);

  static TopicsSettings draw(SeededRandom random) {
    StackConfig store = StackSettings.draw(random).stack();
    TopicsConfig topics =
        TopicsConfig.DEFAULT.withFanOut(random.pick(FAN_OUTS)).withHistory(random.pick(HISTORIES));
    Retention plain = Retention.DEFAULT;
    return new TopicsSettings(
        store.withFeature(topics), new Retention(random.pick(KEPT), plain.bytes(), plain.age()));
  }

  @Override
  public String toString() {
    return "each node forwards to at most %d nodes and buffers %d recent messages; topics with a low retention keep %d messages; replicas are compared every %d ms"
        .formatted(
            stack.features().get(TopicsConfig.class).fanOut(),
            stack.features().get(TopicsConfig.class).historyMessages(),
            limited.items(),
            stack.replication().auditEvery().toMillis());
  }
}
