package io.kringle;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.ObjectMapper;

/**
 * A codec that uses the application's Jackson {@code ObjectMapper}, with its modules and naming
 * rules. This is the only class of the API that needs Jackson on the class path.
 *
 * <pre>{@code
 * tools.jackson.databind.ObjectMapper mapper =
 *     tools.jackson.databind.json.JsonMapper.builder()
 *         .propertyNamingStrategy(tools.jackson.databind.PropertyNamingStrategies.SNAKE_CASE)
 *         .build();
 * KringleBuilder builder = Kringle.builder().codec(JacksonCodec.of(mapper));
 * }</pre>
 *
 * <p>Annotations and settings mean what they mean in Jackson 3. Leave {@code
 * FAIL_ON_UNKNOWN_PROPERTIES} disabled, so that nodes with different versions of a class can work
 * together. A node adds two things to a copy of the mapper: a sealed interface of records gets a
 * type id, without which it could not be read, and a class with the databind annotations of Jackson
 * 2 is refused.
 */
public final class JacksonCodec implements KringleCodec {
  private final ObjectMapper mapper;

  private JacksonCodec(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Returns a codec for a mapper. */
  public static JacksonCodec of(ObjectMapper mapper) {
    return new JacksonCodec(Objects.requireNonNull(mapper, "the mapper is null"));
  }

  /** Returns the mapper. */
  public ObjectMapper mapper() {
    return mapper;
  }

  /** Returns whether the mapper writes JSON, rather than a format such as CBOR. */
  public boolean isJson() {
    return JsonFactory.FORMAT_NAME_JSON.equals(mapper.tokenStreamFactory().getFormatName());
  }

  @Override
  public byte[] encode(Object value, Type type) throws IOException {
    try {
      return type instanceof ParameterizedType
          ? mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value)
          : mapper.writeValueAsBytes(value);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Object decode(byte[] bytes, Type type) throws IOException {
    try {
      return mapper.readValue(bytes, mapper.constructType(type));
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Optional<String> contentType() {
    return isJson() ? Optional.of("application/json") : Optional.empty();
  }
}
