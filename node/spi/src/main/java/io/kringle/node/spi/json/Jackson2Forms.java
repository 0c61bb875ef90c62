package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import com.fasterxml.jackson.annotation.JsonFormat.Value;
import java.sql.Date;
import java.time.Month;
import java.time.Year;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.ext.sql.JavaSqlDateSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.StdScalarSerializer;
import tools.jackson.databind.ser.std.StdSerializer;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Keeps the forms of the JDK's types that Jackson 3 has changed, and has no setting for. */
final class Jackson2Forms extends SimpleModule {
  private static final long serialVersionUID = 1;

  /** The form of {@link Locale#toString}, such as {@code sr_RS_#Latn}. */
  private static final Pattern LOCALE =
      Pattern.compile("([^_#-]*)(?:_([^_#]*))?(?:_([^#]+?))?(?:_?#([A-Z][a-z]{3})?_?(.*))?");

  Jackson2Forms() {
    super("kringle-jackson2-forms");
    addSerializer(Month.class, new MonthWriter(false));
    addSerializer(Locale.class, ToStringSerializer.instance);
    addKeySerializer(Locale.class, new LocaleKeyWriter());
    addDeserializer(Locale.class, new LocaleReader());
    addKeyDeserializer(
        Locale.class,
        new KeyDeserializer() {
          @Override
          public Locale deserializeKey(String key, DeserializationContext context) {
            return locale(key);
          }
        });
    setSerializerModifier(
        new ValueSerializerModifier() {
          private static final long serialVersionUID = 1;

          @Override
          public ValueSerializer<?> modifySerializer(
              SerializationConfig config, BeanDescription.Supplier type, ValueSerializer<?> found) {
            // By name, because its module of the JDK is optional.
            return type.getBeanClass().getName().equals("java.sql.Date")
                    && found instanceof JavaSqlDateSerializer
                ? SqlDateWriter.create()
                : found;
          }
        });
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.configOverride(Year.class).setFormat(Value.forShape(Shape.STRING));
  }

  private static Locale locale(String text) {
    Matcher parts = LOCALE.matcher(text);
    if (!parts.matches()) {
      return Locale.forLanguageTag(text);
    }
    Locale plain = Locale.of(parts.group(1), orEmpty(parts, 2), orEmpty(parts, 3));
    if (parts.group(5) == null || plain.toString().equals(text)) {
      return plain;
    }
    String tag =
        new Locale.Builder().setLocale(plain).setScript(parts.group(4)).build().toLanguageTag();
    return Locale.forLanguageTag(parts.group(5).isEmpty() ? tag : tag + "-" + parts.group(5));
  }

  private static String orEmpty(Matcher parts, int group) {
    return parts.group(group) == null ? "" : parts.group(group);
  }

  /** Writes a month like any enum constant. */
  private static final class MonthWriter extends StdScalarSerializer<Month> {
    private final boolean isIndex;

    MonthWriter(boolean isIndex) {
      super(Month.class);
      this.isIndex = isIndex;
    }

    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) {
      return new MonthWriter(
          findFormatOverrides(context, property, Month.class).getShape().isNumeric());
    }

    @Override
    public void serialize(Month month, JsonGenerator json, SerializationContext context) {
      if (isIndex) {
        json.writeNumber(month.getValue() - 1);
      } else {
        json.writeString(month.name());
      }
    }
  }

  private static final class LocaleReader extends FromStringDeserializer<Locale> {
    LocaleReader() {
      super(Locale.class);
    }

    @Override
    protected Locale _deserialize(String text, DeserializationContext context) {
      return locale(text);
    }

    @Override
    protected Locale _deserializeFromEmptyStringDefault(DeserializationContext context) {
      return Locale.ROOT;
    }
  }

  private static final class LocaleKeyWriter extends StdSerializer<Locale> {
    LocaleKeyWriter() {
      super(Locale.class);
    }

    @Override
    public void serialize(Locale key, JsonGenerator json, SerializationContext context) {
      json.writeName(key.toString());
    }
  }

  /** A property with a format of its own gets Jackson's class instead. */
  private static final class SqlDateWriter extends JavaSqlDateSerializer {
    static ValueSerializer<?> create() {
      return new SqlDateWriter();
    }

    @Override
    public void serialize(Date value, JsonGenerator json, SerializationContext context) {
      json.writeString(value.toString());
    }
  }
}
