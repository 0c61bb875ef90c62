package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses the JSON bodies of HTTP requests into Java records. Rejects unknown, duplicate, null and
 * mistyped fields with 400: an ignored field could drop a condition or widen a token.
 */
public final class RequestJson {
  /** Enough for the largest batch. A token of one byte takes about forty in a parsed tree. */
  private static final int MAX_TOKENS = 1 << 17;

  private static final ObjectMapper PARSER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  private static final ObjectMapper STRICT =
      HttpJson.MAPPER
          .rebuild()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .withCoercionConfigDefaults(all -> {
            for (CoercionInputShape shape : CoercionInputShape.values()) {
              all.setCoercion(shape, CoercionAction.Fail);
            }
          })
          .build();

  private RequestJson() {}

  /** Parses a body. An empty body counts as an empty object. */
  public static <T> T parse(byte[] body, Class<T> type) {
    try {
      JsonNode tree = body.length == 0 ? STRICT.createObjectNode() : PARSER.readTree(body);
      if (!tree.isObject() || hasNull(tree)) {
        throw badRequest("the body must be a JSON object without null values");
      }
      return STRICT.treeToValue(tree, type);
    } catch (UnrecognizedPropertyException e) {
      throw badRequest("unknown field '" + path(e) + "'; known: " + e.getKnownPropertyIds());
    } catch (MismatchedInputException e) {
      throw badRequest(path(e) + " must be " + describe(e.getTargetType()));
    } catch (StreamConstraintsException e) {
      throw badRequest(
          "the body is not valid JSON for this route: it has too many elements, or one that is too"
              + " long or too deeply nested");
    } catch (JacksonException e) {
      if (e.getCause() instanceof IllegalArgumentException reason
          && !(reason instanceof NumberFormatException)) {
        throw badRequest(path(e) + " is invalid: " + reason.getMessage());
      }
      throw badRequest("the body is not valid JSON, or has a number that is out of range");
    }
  }

  /** Decodes the bytes of a batch item; {@code item} names the item in errors. */
  public static byte[] bytes(String item, Optional<String> value, Optional<String> base64) {
    if (value.isPresent() == base64.isPresent()) {
      throw badRequest(item + " must have either 'value' or 'base64'");
    }
    if (value.isPresent() && !StandardCharsets.UTF_8.newEncoder().canEncode(value.get())) {
      throw badRequest(item + ".value has an unpaired surrogate; use 'base64' for binary data");
    }
    try {
      return new JsonBytes(value, base64).bytes().orElseThrow();
    } catch (IllegalArgumentException e) {
      throw badRequest(item + ".base64 is not valid Base64");
    }
  }

  private static boolean hasNull(JsonNode json) {
    return json.isNull() || json.valueStream().anyMatch(RequestJson::hasNull);
  }

  private static String path(JacksonException e) {
    String path =
        e.getPath().stream()
            .map(step ->
                step.getIndex() < 0 ? "." + step.getPropertyName() : "[" + step.getIndex() + "]")
            .collect(Collectors.joining());
    return path.isEmpty() ? "the body" : path.substring(1);
  }

  private static String describe(@Nullable Class<?> type) {
    return switch (type == null ? "" : type.getSimpleName()) {
      case "String" -> "a string";
      case "Boolean", "boolean" -> "true or false";
      case "Long", "long" -> "an integer";
      case "List", "ArrayList" -> "an array";
      default -> "an object";
    };
  }
}
