package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import com.fasterxml.jackson.annotation.JsonFormat.Value;
import java.math.BigDecimal;
import java.time.Year;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Calendar;
import java.util.Date;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Decides what else a JSON number may be read as. It is no time or enum constant unless a
 * {@code @JsonFormat} says so, and no integer if it has a fraction. Jackson would guess: it reads
 * JavaScript's milliseconds as seconds, and 2.9 as 2.
 */
final class NumberConversions extends SimpleModule {
  private static final long serialVersionUID = 1;
  private static final Pattern NUMBER = Pattern.compile("\\s*-?[\\d.]+\\s*");
  private static final Set<Class<?>> INTEGERS =
      Set.of(int.class, Integer.class, long.class, Long.class);

  NumberConversions() {
    super("kringle-number-conversions");
    setDeserializerModifier(
        new ValueDeserializerModifier() {
          private static final long serialVersionUID = 1;

          @Override
          public ValueDeserializer<?> modifyDeserializer(
              DeserializationConfig config,
              BeanDescription.Supplier type,
              ValueDeserializer<?> found) {
            if (!isBuiltIn(found)) {
              return found;
            } else if (INTEGERS.contains(type.getBeanClass())) {
              return new WholeNumber(found);
            }
            return isTime(type.getBeanClass()) ? new TextualTime(found) : found;
          }

          @Override
          public ValueDeserializer<?> modifyEnumDeserializer(
              DeserializationConfig config,
              JavaType type,
              BeanDescription.Supplier description,
              ValueDeserializer<?> found) {
            if (found instanceof EnumDeserializer) {
              Value format =
                  config.getAnnotationIntrospector().findFormat(config, description.getClassInfo());
              return new Constant(found, format != null && isNumeric(format));
            }
            return modifyDeserializer(config, description, found);
          }
        });
  }

  /** A deserializer of the application knows its unit. */
  private static boolean isBuiltIn(ValueDeserializer<?> reader) {
    return Stream.of("tools.jackson.", NumberConversions.class.getPackageName())
        .anyMatch(reader.getClass().getName()::startsWith);
  }

  private static boolean isTime(Class<?> type) {
    return Fields.isJdk(type)
        && type != Year.class
        && Stream.of(TemporalAccessor.class, TemporalAmount.class, Date.class, Calendar.class)
            .anyMatch(time -> time.isAssignableFrom(type));
  }

  private static boolean isNumeric(Value format) {
    return format.getShape().isNumeric() || format.getShape() == Shape.ARRAY;
  }

  /**
   * Reads {@code 3.0}, as other languages write a whole double. The mapper refuses all other
   * decimals.
   */
  private static final class WholeNumber extends DelegatingDeserializer {
    /** Beyond it, the text of a double does not have all digits of its value. */
    private static final long MAX_EXACT_DOUBLE = 1L << 53;

    WholeNumber(ValueDeserializer<?> integer) {
      super(integer);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> integer) {
      return new WholeNumber(integer);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      if (!json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        return super.deserialize(json, context);
      }
      BigDecimal number = json.getDecimalValue();
      try {
        if (handledType() == int.class || handledType() == Integer.class) {
          return number.intValueExact();
        }
        long whole = number.longValueExact();
        return whole >= -MAX_EXACT_DOUBLE && whole <= MAX_EXACT_DOUBLE
            ? whole
            : refuse(number, context);
      } catch (ArithmeticException inexact) {
        return refuse(number, context);
      }
    }

    private Object refuse(BigDecimal number, DeserializationContext context) {
      return context.reportInputMismatch(
          this, "%s is no %s", number, handledType().getSimpleName());
    }
  }

  /** Reads an index if the class asks for that. The mapper refuses all other numbers. */
  private static final class Constant extends DelegatingDeserializer {
    private final boolean isIndex;

    Constant(ValueDeserializer<?> byName, boolean isIndex) {
      super(byName);
      this.isIndex = isIndex;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> byName) {
      return new Constant(byName, isIndex);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      ValueDeserializer<?> byName = super.createContextual(context, property).getDelegatee();
      return isIndex || isNumeric(findFormatOverrides(context, property, handledType()))
          ? new Constant(byName, true)
          : byName;
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      Object[] constants = handledType().getEnumConstants();
      int index = isIndex && json.hasToken(JsonToken.VALUE_NUMBER_INT) ? json.getIntValue() : -1;
      return index >= 0 && index < constants.length
          ? constants[index]
          : super.deserialize(json, context);
    }
  }

  private static final class TextualTime extends DelegatingDeserializer {
    TextualTime(ValueDeserializer<?> time) {
      super(time);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> time) {
      return new TextualTime(time);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      ValueDeserializer<?> guarded = super.createContextual(context, property);
      Value format = findFormatOverrides(context, property, handledType());
      return format.hasPattern() || isNumeric(format) ? guarded.getDelegatee() : guarded;
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      if (json.currentToken().isNumeric()
          || (json.hasToken(JsonToken.VALUE_STRING)
              && NUMBER.matcher(json.getString()).matches())) {
        return context.reportInputMismatch(
            this,
            "the number %s is no %s; write it as text in ISO 8601, or declare its form with"
                + " @JsonFormat",
            json.getString(),
            handledType().getSimpleName());
      }
      return super.deserialize(json, context);
    }
  }
}
