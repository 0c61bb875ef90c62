package io.kringle.node.spi.json;

import java.sql.Timestamp;
import java.util.Date;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.ext.sql.JavaSqlTimestampDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JavaUtilDateSerializer;
import tools.jackson.databind.util.StdDateFormat;

/**
 * Keeps the digits of a {@link Timestamp} after its milliseconds, which databases fill and Jackson
 * drops. A property with a format of its own stays with Jackson's classes. The type is recognized
 * by name, because its module of the JDK is optional.
 */
final class PreciseTimestamps extends SimpleModule {
  private static final long serialVersionUID = 1;
  private static final Pattern FRACTION = Pattern.compile("(?<=:\\d\\d\\.)\\d{1,9}");

  PreciseTimestamps() {
    super("kringle-precise-timestamps");
    setSerializerModifier(
        new ValueSerializerModifier() {
          private static final long serialVersionUID = 1;

          @Override
          public ValueSerializer<?> modifySerializer(
              SerializationConfig config, BeanDescription.Supplier type, ValueSerializer<?> found) {
            return isTimestamp(type) && found.getClass() == JavaUtilDateSerializer.class
                ? new Writer()
                : found;
          }
        });
    setDeserializerModifier(
        new ValueDeserializerModifier() {
          private static final long serialVersionUID = 1;

          @Override
          public ValueDeserializer<?> modifyDeserializer(
              DeserializationConfig config,
              BeanDescription.Supplier type,
              ValueDeserializer<?> found) {
            return isTimestamp(type) ? precise(found) : found;
          }
        });
  }

  private static ValueDeserializer<?> precise(ValueDeserializer<?> found) {
    if (found.getDelegatee() != null) {
      return found.replaceDelegatee(precise(found.getDelegatee()));
    }
    return found instanceof JavaSqlTimestampDeserializer ? new Reader() : found;
  }

  private static boolean isTimestamp(BeanDescription.Supplier type) {
    return type.getBeanClass().getName().equals("java.sql.Timestamp");
  }

  private static final class Writer extends JavaUtilDateSerializer {
    /** A property that is declared as a {@code Date} would not read the digits back. */
    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext provider, @Nullable BeanProperty property) {
      return property != null && property.getType().hasRawClass(Date.class)
          ? JavaUtilDateSerializer.instance.createContextual(provider, property)
          : super.createContextual(provider, property);
    }

    @Override
    public void serialize(Date value, JsonGenerator json, SerializationContext provider) {
      int nanos = ((Timestamp) value).getNanos();
      if (nanos % 1_000_000 == 0 || _asTimestamp(provider)) {
        super.serialize(value, json, provider);
      } else {
        String digits = Integer.toString(1_000_000_000 + nanos).substring(1);
        json.writeString(
            FRACTION
                .matcher(new StdDateFormat().format(value).replace("Z", "+00:00"))
                .replaceFirst(digits));
      }
    }
  }

  private static final class Reader extends JavaSqlTimestampDeserializer {
    @Override
    public Timestamp deserialize(JsonParser json, DeserializationContext context) {
      Matcher fraction =
          FRACTION.matcher(json.hasToken(JsonToken.VALUE_STRING) ? json.getString() : "");
      Timestamp time = super.deserialize(json, context);
      if (fraction.find()) {
        time.setNanos(Integer.parseInt((fraction.group() + "00000000").substring(0, 9)));
      }
      return time;
    }
  }
}
