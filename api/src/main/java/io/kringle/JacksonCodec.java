package io.kringle;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Optional;

/**
 * A codec that uses the application's Jackson {@code ObjectMapper}, with its modules and naming
 * rules. This is the only class of the API that needs Jackson on the class path.
 *
 * <pre>{@code
 * com.fasterxml.jackson.databind.ObjectMapper mapper =
 *     new com.fasterxml.jackson.databind.ObjectMapper()
 *         .disable(com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
 * KringleBuilder builder = Kringle.builder().codec(JacksonCodec.of(mapper));
 * }</pre>
 *
 * <p>Annotations and settings mean what they mean in Jackson. In particular, a plain {@code new
 * ObjectMapper()} rejects unknown fields: disable {@code FAIL_ON_UNKNOWN_PROPERTIES} so that nodes
 * with different versions of a class can work together. If the mapper writes JSON, a node adds one
 * thing to a copy of it: a sealed interface of records gets a type id, without which it could not
 * be read.
 */
public final class JacksonCodec implements KringleCodec {
  private final ObjectMapper mapper;

  private JacksonCodec(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Returns a codec for a mapper, which must not be reconfigured afterwards. */
  public static JacksonCodec of(ObjectMapper mapper) {
    return new JacksonCodec(Objects.requireNonNull(mapper, "the mapper is null"));
  }

  /** Returns the mapper. */
  public ObjectMapper mapper() {
    return mapper;
  }

  /** Returns whether the mapper writes JSON, rather than a format such as CBOR. */
  public boolean isJson() {
    return JsonFactory.FORMAT_NAME_JSON.equals(mapper.getFactory().getFormatName());
  }

  @Override
  public byte[] encode(Object value, Type type) throws IOException {
    return type instanceof ParameterizedType
        ? mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value)
        : mapper.writeValueAsBytes(value);
  }

  @Override
  public Object decode(byte[] bytes, Type type) throws IOException {
    return mapper.readValue(bytes, mapper.constructType(type));
  }

  @Override
  public Optional<String> contentType() {
    return isJson() ? Optional.of("application/json") : Optional.empty();
  }
}
