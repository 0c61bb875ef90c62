package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.EnumNamingStrategies;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.kringle.EnqueuedTask;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.Retention;
import io.kringle.RetryPolicy;
import io.kringle.ScheduleStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;

/**
 * Converts between JSON and the Java records of the HTTP API. An empty {@code Optional} is omitted,
 * a duration is a number of milliseconds, and an enum constant is in kebab case.
 *
 * <p>These records of the Java API are bound directly: {@code QueueStatus}, {@code ScheduleStatus},
 * {@code EnqueuedTask}, {@code RetryPolicy}, {@code Retention}, {@code PublishResult}, {@code
 * BroadcastReach} and {@code LeaveProgress}.
 */
public final class HttpJson {
  /** Ignores unknown fields, so that a client can read the responses of a newer node. */
  public static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .addModule(scalars())
          .addMixIn(QueueStatus.class, QueueFields.class)
          .addMixIn(ScheduleStatus.class, ScheduleFields.class)
          .addMixIn(EnqueuedTask.class, EnqueuedFields.class)
          .addMixIn(RetryPolicy.class, RetryFields.class)
          .addMixIn(Retention.class, RetentionFields.class)
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private HttpJson() {}

  public static byte[] write(Object document) {
    try {
      return MAPPER.writeValueAsBytes(document);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot serialize " + document.getClass(), e);
    }
  }

  /**
   * Deserializes a record.
   *
   * @throws IOException if the bytes are not a JSON document of that type
   */
  public static <T> T read(byte[] json, Class<T> type) throws IOException {
    return MAPPER.readValue(json, type);
  }

  private static SimpleModule scalars() {
    return new SimpleModule()
        .addSerializer(Instant.class, ToStringSerializer.instance)
        .addDeserializer(Instant.class, parsing(Instant::parse))
        .addSerializer(QueueLimits.Rate.class, ToStringSerializer.instance)
        .addDeserializer(QueueLimits.Rate.class, parsing(QueueLimits.Rate::parse))
        .addDeserializer(Duration.class, parsing(text -> Duration.ofMillis(Long.parseLong(text))))
        .addSerializer(
            Duration.class,
            new JsonSerializer<>() {
              @Override
              public void serialize(Duration value, JsonGenerator out, SerializerProvider provider)
                  throws IOException {
                out.writeNumber(value.toMillis());
              }
            });
  }

  private static <T> JsonDeserializer<T> parsing(Function<String, T> parse) {
    return new JsonDeserializer<>() {
      @Override
      public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
        return parse.apply(in.getText());
      }
    };
  }

  private interface QueueFields {
    @JsonProperty("queue")
    String name();

    @JsonProperty("oldestMillis")
    Duration oldest();

    @JsonProperty("paused")
    boolean isPaused();
  }

  private interface ScheduleFields {
    @JsonProperty("schedule")
    String name();

    @JsonProperty("paused")
    boolean isPaused();
  }

  private interface EnqueuedFields {
    @JsonProperty("new")
    boolean isNew();
  }

  private interface RetryFields {
    @JsonProperty("initialDelayMillis")
    Duration initialDelay();

    @JsonProperty("maxDelayMillis")
    Duration maxDelay();
  }

  private interface RetentionFields {
    @JsonProperty("ageMillis")
    Duration age();
  }
}
