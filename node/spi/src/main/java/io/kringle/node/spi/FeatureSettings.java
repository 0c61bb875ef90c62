package io.kringle.node.spi;

import io.kringle.common.settings.SettingsReader;
import java.util.List;
import java.util.Optional;

/** Holds the settings objects of all features of a node, which are looked up by class. */
public record FeatureSettings(List<Record> all) {
  public FeatureSettings {
    all = List.copyOf(all);
  }

  /** Reads the settings of all installed features. */
  public static FeatureSettings read(SettingsReader reader) {
    return new FeatureSettings(
        Features.all().stream().flatMap(each -> each.settings(reader).stream()).toList());
  }

  /** Returns the settings of the given type, or throws if their feature is not installed. */
  public <T> T get(Class<T> type) {
    return find(type).orElseThrow(() -> Features.missing(type));
  }

  /** Returns the settings of the given type, if a feature has declared them. */
  public <T> Optional<T> find(Class<T> type) {
    return all.stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  /** Returns a copy in which {@code changed} replaces the record of the same type. */
  public FeatureSettings with(Record changed) {
    return new FeatureSettings(
        all.stream().map(each -> each.getClass() == changed.getClass() ? changed : each).toList());
  }
}
