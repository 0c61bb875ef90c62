package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DateDeserializers.TimestampDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import java.io.IOException;
import java.sql.Timestamp;
import java.util.Date;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
        new BeanSerializerModifier() {
          private static final long serialVersionUID = 1;

          @Override
          public JsonSerializer<?> modifySerializer(
              SerializationConfig config, BeanDescription type, JsonSerializer<?> found) {
            return isTimestamp(type) && found.getClass() == DateSerializer.class
                ? new Writer()
                : found;
          }
        });
    setDeserializerModifier(
        new BeanDeserializerModifier() {
          private static final long serialVersionUID = 1;

          @Override
          public JsonDeserializer<?> modifyDeserializer(
              DeserializationConfig config, BeanDescription type, JsonDeserializer<?> found) {
            return isTimestamp(type) && found instanceof TimestampDeserializer
                ? new Reader()
                : found;
          }
        });
  }

  private static boolean isTimestamp(BeanDescription type) {
    return type.getBeanClass().getName().equals("java.sql.Timestamp");
  }

  private static final class Writer extends DateSerializer {
    private static final long serialVersionUID = 1;

    /** A property that is declared as a {@code Date} would not read the digits back. */
    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      return property != null && property.getType().hasRawClass(Date.class)
          ? DateSerializer.instance.createContextual(provider, property)
          : super.createContextual(provider, property);
    }

    @Override
    public void serialize(Date value, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      int nanos = ((Timestamp) value).getNanos();
      if (nanos % 1_000_000 == 0 || _asTimestamp(provider)) {
        super.serialize(value, json, provider);
      } else {
        String digits = Integer.toString(1_000_000_000 + nanos).substring(1);
        json.writeString(FRACTION.matcher(new StdDateFormat().format(value)).replaceFirst(digits));
      }
    }
  }

  private static final class Reader extends TimestampDeserializer {
    private static final long serialVersionUID = 1;

    @Override
    public Timestamp deserialize(JsonParser json, DeserializationContext context)
        throws IOException {
      Matcher fraction =
          FRACTION.matcher(json.hasToken(JsonToken.VALUE_STRING) ? json.getText() : "");
      Timestamp time = super.deserialize(json, context);
      if (fraction.find()) {
        time.setNanos(Integer.parseInt((fraction.group() + "00000000").substring(0, 9)));
      }
      return time;
    }
  }
}
