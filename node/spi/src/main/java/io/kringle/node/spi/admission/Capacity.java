package io.kringle.node.spi.admission;

import io.kringle.ResourceRequest;
import io.kringle.common.HeapShares;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The amount of each resource that a node offers to services and tasks. */
public record Capacity(Map<String, Double> declared) {
  private static final double PERCENT = 100;

  /** Resolves the settings for this process. */
  public static Capacity of(Capacity.Settings settings) {
    return of(settings, Runtime.getRuntime().availableProcessors(), HeapShares.maxHeapBytes());
  }

  /** Resolves the settings for a processor count and a maximum heap size in bytes. */
  static Capacity of(Capacity.Settings settings, int processors, long heap) {
    Map<String, Double> declared = new LinkedHashMap<>();
    declared.put(
        "cpu",
        settings
            .cpu()
            .filter(text -> !text.equals("auto"))
            .map(text -> number("cpu", text))
            .orElse((double) processors));
    declared.put("memory", settings.memory().map(text -> memory(text, heap)).orElse((double) heap));
    for (String each : settings.other().map(text -> text.split(",", -1)).orElse(new String[0])) {
      int equals = each.indexOf('=');
      if (equals < 1) {
        throw invalid("other", "amounts such as gpu=1, licence=5", each);
      }
      declared.put(
          each.substring(0, equals).strip(), number("other", each.substring(equals + 1).strip()));
    }
    return new Capacity(declared);
  }

  private static double memory(String text, long heap) {
    if (text.endsWith("%")) {
      double share = number("memory", text.substring(0, text.length() - 1).strip());
      return heap * share / PERCENT;
    }
    try {
      return ResourceRequest.memory(text).amount();
    } catch (IllegalArgumentException notASize) {
      throw invalid("memory", "a size such as 2GB, or a share of the heap such as 60%", text);
    }
  }

  private static double number(String setting, String text) {
    if (!text.matches("[0-9]{1,9}(\\.[0-9]{1,6})?") || Double.parseDouble(text) <= 0) {
      throw invalid(setting, "a positive number", text);
    }
    return Double.parseDouble(text);
  }

  private static IllegalArgumentException invalid(String setting, String right, String text) {
    return new IllegalArgumentException(
        "kringle.capacity." + setting + " must be " + right + ", not '" + text + "'");
  }

  /**
   * The resources that handlers with declared needs may use together.
   *
   * @param cpu the number of processors; empty for all
   * @param memory a size or a share of the heap; empty for the whole heap
   * @param other amounts of other resources, by name
   */
  public record Settings(Optional<String> cpu, Optional<String> memory, Optional<String> other) {}
}
