package io.kringle.testing.example;

import io.kringle.Finding;
import io.kringle.common.Result;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A minimal feature: counters that the owner of each key keeps in memory. */
public final class CounterFeature implements Feature {
  /** The Java API. */
  public interface Counters {
    CompletionStage<Long> increment(String key);
  }

  /** The settings below {@code kringle.counter}. */
  public record CounterConfig(int step, Duration timeout) {}

  record Increment(String key) implements Message {}

  record Count(long value) implements Message {}

  @Override
  public int order() {
    return 1_000;
  }

  @Override
  public void messages(Schema schema) {
    schema.addCarried(900, Increment.class).addCarried(901, Count.class);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("counter.", CounterConfig.class));
  }

  @Override
  public Layer layer(LayerContext context) {
    return new CounterLayer(context.routing(), context.settings().get(CounterConfig.class));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    Counters api =
        key ->
            context
                .calls()
                .ask((stack, done) -> stack.layer(CounterLayer.class).increment(key, done));
    return () -> Map.of(Counters.class, api);
  }

  private static final class CounterLayer implements Layer {
    private final Routing routing;
    private final CounterConfig config;
    private final Map<String, Long> counts = new HashMap<>();

    CounterLayer(Routing routing, CounterConfig config) {
      this.routing = routing;
      this.config = config;
      routing.onDeliver(
          Increment.class,
          (delivery, request, responder) ->
              responder.reply(
                  new Count(counts.merge(request.key(), (long) config.step(), Long::sum))));
    }

    void increment(String key, Consumer<Result<Long>> done) {
      routing.ask(
          Id.ofKey(key),
          new Increment(key),
          AskOptions.within(config.timeout()),
          reply -> done.accept(reply.map(count -> ((Count) count).value())));
    }

    @Override
    public void metrics(MetricsSnapshot metrics) {
      metrics.gauge("counter.keys", counts.size());
    }

    @Override
    public void health(HealthReport report) {
      if (counts.size() > 2) {
        report.warning(Finding.MEMORY_LOW, "many counters");
      }
    }
  }
}
