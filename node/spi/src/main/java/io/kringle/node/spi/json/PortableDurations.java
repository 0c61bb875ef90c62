package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonFormat.Value;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ext.javatime.ser.DurationSerializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Writes a negative duration as {@code -PT1M30S}. Only Java reads its own {@code PT-1M-30S}. A
 * property with a format of its own gets Jackson's class instead.
 */
final class PortableDurations extends DurationSerializer {
  @Override
  public ValueSerializer<?> createContextual(
      SerializationContext context, @Nullable BeanProperty property) {
    Value format = findFormatOverrides(context, property, Duration.class);
    return format.hasShape() || format.hasPattern()
        ? super.createContextual(context, property)
        : this;
  }

  @Override
  public void serialize(Duration duration, JsonGenerator json, SerializationContext context) {
    json.writeString(text(duration));
  }

  private static String text(Duration duration) {
    String text = duration.toString();
    // Java parses the amount before it applies the sign, and the lowest duration has no opposite.
    return duration.isNegative() && duration.toSeconds() != Long.MIN_VALUE
        ? "-" + text.replace("-", "")
        : text;
  }

  static SimpleModule module() {
    return new SimpleModule("kringle-durations")
        .addSerializer(new PortableDurations())
        .addKeySerializer(
            Duration.class,
            new ValueSerializer<>() {
              @Override
              public void serialize(
                  Duration key, JsonGenerator json, SerializationContext context) {
                json.writeName(text(key));
              }
            });
  }
}
