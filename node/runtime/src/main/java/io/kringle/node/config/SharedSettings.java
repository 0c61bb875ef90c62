package io.kringle.node.config;

import com.typesafe.config.Config;
import io.kringle.common.settings.SettingsReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that must have the same value on all members. Most are applied by whichever node
 * leads an arc, so a difference makes the ring's behaviour depend on the key and the moment.
 *
 * @param changed {@code name=value} for each that differs from its default, so that the description
 *     of a node stays small
 */
public record SharedSettings(List<String> changed) {
  private static final List<String> NUMBERS =
      List.of(
          "replicas",
          "ring.leaf-set-size",
          "sagas.max-retained",
          "sagas.max-unfinished",
          "security.id-work",
          "tasks.max-dead",
          "tasks.max-retained");
  private static final List<String> SIZES = List.of("store.max-value");
  private static final List<String> TIMES =
      List.of(
          "blobs.repair-delay",
          "leases.recovery-delay",
          "peers.channel-timeout",
          "replication.merge-after",
          "replication.replace-after",
          "replication.tombstone-age",
          "ring.heartbeat",
          "sagas.retention",
          "tasks.backoff.initial",
          "tasks.backoff.max",
          "tasks.retention",
          "tasks.worker-lease");

  /** The names of the settings, also those of features that are not installed. */
  public static final List<String> NAMES =
      Stream.of(NUMBERS, SIZES, TIMES).flatMap(List::stream).sorted().toList();

  private static final Pattern VALUE = Pattern.compile("[0-9]{1,19}(s|ms|B)?");
  private static final Map<String, String> DEFAULTS = valuesIn(SettingsReader.REFERENCE);

  public SharedSettings {
    changed = List.copyOf(changed);
  }

  /** Reads the settings of this node. */
  public static SharedSettings read(SettingsReader reader) {
    return new SharedSettings(
        valuesIn(reader.config()).entrySet().stream()
            .filter(each -> !each.getValue().equals(DEFAULTS.get(each.getKey())))
            .map(each -> each.getKey() + "=" + each.getValue())
            .toList());
  }

  /**
   * Returns all values by name. It ignores what is malformed or unknown, as from a later release.
   */
  public Map<String, String> values() {
    Map<String, String> values = new TreeMap<>(DEFAULTS);
    for (String each : changed) {
      String[] parts = each.split("=", 2);
      if (parts.length == 2 && NAMES.contains(parts[0]) && VALUE.matcher(parts[1]).matches()) {
        values.put(parts[0], parts[1]);
      }
    }
    return values;
  }

  private static Map<String, String> valuesIn(Config config) {
    Map<String, String> values = new TreeMap<>();
    NAMES.stream().filter(config::hasPath).forEach(name -> values.put(name, text(config, name)));
    return values;
  }

  /** Returns one spelling for each value, so that {@code 60s} equals {@code 1m}. */
  private static String text(Config config, String name) {
    if (TIMES.contains(name)) {
      Duration time = config.getDuration(name);
      return time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
    }
    return SIZES.contains(name) ? config.getBytes(name) + "B" : Long.toString(config.getLong(name));
  }
}
