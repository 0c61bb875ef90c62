package io.kringle.node.metrics;

import io.kringle.common.io.ControlCharacters;
import io.kringle.node.spi.observe.OperationTimers;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Adds help texts to meters and histogram buckets to timers, and escapes users' text in labels. */
final class MeterConventions implements MeterFilter {
  /** Redundant meters that {@code promtool} rejects. */
  private static final List<String> EXCLUDED = List.of("process.cpu.time", "system.cpu.count");

  /** The upper bounds of the timer buckets. */
  private static final double[] BUCKETS =
      OperationTimers.BUCKETS.stream().mapToDouble(Duration::toNanos).toArray();

  private final Map<String, String> help = help();

  /** Returns the help texts of Kringle's meters, by name. */
  static Map<String, String> help() {
    Properties texts = new Properties();
    try {
      for (URL file :
          Collections.list(
              MeterConventions.class
                  .getClassLoader()
                  .getResources("META-INF/kringle/meters.properties"))) {
        try (InputStream in = file.openStream()) {
          texts.load(in);
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    Map<String, String> help = new TreeMap<>();
    texts.forEach((name, text) -> help.put((String) name, (String) text));
    return help;
  }

  @Override
  public MeterFilterReply accept(Meter.Id id) {
    return EXCLUDED.contains(id.getName()) ? MeterFilterReply.DENY : MeterFilterReply.NEUTRAL;
  }

  @Override
  public Meter.Id map(Meter.Id id) {
    String text = help.get(id.getName());
    if (text == null) {
      return id;
    }
    Tags labels = Tags.of(id.getTags().stream().map(MeterConventions::escaped).toList());
    return new Meter.Id(id.getName(), labels, id.getBaseUnit(), text, id.getType());
  }

  /** Prometheus's format escapes a line feed, but no other control character. */
  private static Tag escaped(Tag label) {
    return Tag.of(label.getKey(), ControlCharacters.escape(label.getValue()));
  }

  @Override
  public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
    return help.containsKey(id.getName()) && id.getType() == Meter.Type.TIMER
        ? DistributionStatisticConfig.builder()
            .serviceLevelObjectives(BUCKETS)
            .build()
            .merge(config)
        : config;
  }
}
