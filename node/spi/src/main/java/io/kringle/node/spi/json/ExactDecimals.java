package io.kringle.node.spi.json;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.jackson.JsonNodeDeserializer;
import tools.jackson.databind.deser.jdk.NumberDeserializers;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a decimal whose declared type is {@code Object}, {@code Number} or {@code JsonNode}: as a
 * {@code double} if that has the same text, else as a {@code BigDecimal}, so that no digit is lost.
 */
final class ExactDecimals extends SimpleModule {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("unchecked") // Justification: Jackson declares Object for its Number reader.
  ExactDecimals() {
    super("kringle-exact-decimals");
    ValueDeserializer<?> numbers = new NumberReader();
    addDeserializer(Number.class, (ValueDeserializer<Number>) numbers);
    addTree(JsonNode.class);
    addTree(ObjectNode.class);
    addTree(ArrayNode.class);
  }

  @SuppressWarnings("unchecked") // Justification: a delegating reader declares Object.
  private <T extends JsonNode> void addTree(Class<T> type) {
    ValueDeserializer<?> reader = new TreeReader(JsonNodeDeserializer.getDeserializer(type));
    addDeserializer(type, (ValueDeserializer<T>) reader);
  }

  private static boolean needsBigDecimal(JsonParser json) {
    return json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        && !Double.valueOf(json.getString()).toString().equals(json.getString());
  }

  private static final class NumberReader extends NumberDeserializers.NumberDeserializer {
    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      return needsBigDecimal(json) ? json.getDecimalValue() : super.deserialize(json, context);
    }
  }

  private static final class TreeReader extends DelegatingDeserializer {
    TreeReader(ValueDeserializer<?> tree) {
      super(tree);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> tree) {
      return new TreeReader(tree);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      return super.deserialize(new ExactParser(json), context);
    }

    @Override
    public Object deserializeWithType(
        JsonParser json, DeserializationContext context, TypeDeserializer types) {
      return super.deserializeWithType(new ExactParser(json), context, types);
    }
  }

  private static final class ExactParser extends JsonParserDelegate {
    ExactParser(JsonParser json) {
      super(json);
    }

    @Override
    public NumberTypeFP getNumberTypeFP() {
      return needsBigDecimal(delegate) ? NumberTypeFP.BIG_DECIMAL : super.getNumberTypeFP();
    }
  }
}
