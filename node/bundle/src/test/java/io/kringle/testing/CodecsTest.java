package io.kringle.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.kringle.CallOptions;
import io.kringle.JacksonCodec;
import io.kringle.Kringle;
import io.kringle.KringleCodec;
import io.kringle.KringleMap;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.KringleTopic;
import io.kringle.SubscribeOptions;
import io.kringle.TypeToken;
import io.kringle.Update;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The codec of the builder applies to every typed API. */
final class CodecsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Name ADA = new Name("Ada");

  /** Jackson cannot read or write this class, so only {@link NameCodec} can have done so. */
  static final class Opaque {
    private final String text;

    Opaque(String text, boolean isLoud) {
      this.text = isLoud ? text + "!" : text;
    }
  }

  record Name(String firstName) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
  interface Shape {}

  record Circle(int radius) implements Shape {}

  private static final class NameCodec implements KringleCodec {
    @Override
    public byte[] encode(Object value, Type type) {
      return ((Opaque) value).text.getBytes(UTF_8);
    }

    @Override
    public Object decode(byte[] bytes, Type type) throws IOException {
      if (bytes.length == 0) {
        throw new IOException("empty name");
      }
      return new Opaque(new String(bytes, UTF_8), false);
    }
  }

  @Test
  void aCustomCodecServesMapsTopicsServicesAndTasks() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(1).codec(new NameCodec()).start()) {
      Kringle node = ring.node(0);
      Opaque ada = new Opaque("Ada", false);
      KringleMap<Opaque> names = node.store().map("names", Opaque.class);
      ring.get(names.put("a", ada), MINUTE);
      ring.get(
          names.update("a", old -> Update.set(new Opaque(old.orElseThrow().text, true))), MINUTE);
      assertThat(ring.get(node.store().get("names/a"), MINUTE).text()).contains("Ada!");
      ring.get(node.store().put("names/b", ""), MINUTE);
      Throwable failure = ring.get(names.get("b").handle((value, thrown) -> thrown), MINUTE);
      assertThat(failure).hasMessageContainingAll("'names/b'", "empty name");

      List<String> received = new ArrayList<>();
      KringleTopic<Opaque> topic = node.topics().topic("names", Opaque.class);
      ring.get(
          topic.subscribe((name, message) -> received.add(name.text), SubscribeOptions.DEFAULT),
          MINUTE);
      ring.get(topic.publish(ada), MINUTE);
      ring.await(() -> received.contains("Ada"), MINUTE);

      KringleService<Opaque, Opaque> shout =
          node.services().service("shout", Opaque.class, Opaque.class);
      shout.handle((name, call) -> new Opaque(name.text, true));
      assertThat(ring.get(shout.call("key", ada, CallOptions.timeout(MINUTE)), MINUTE).text)
          .isEqualTo("Ada!");

      KringleQueue<Opaque> queue = node.tasks().queue("names", Opaque.class);
      queue.workWithResult((name, run) -> Optional.of(new Opaque(name.text, true)), 1);
      String id = ring.get(queue.enqueue(ada), MINUTE).id();
      ring.run(Duration.ofSeconds(5));
      assertThat(ring.get(queue.find(id), MINUTE).orElseThrow().result()).contains("Ada!");
    }
  }

  @Test
  void anObjectMapperAppliesItsRulesAndKeepsUnknownFields() {
    ObjectMapper mapper =
        JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(1).codec(JacksonCodec.of(mapper)).start()) {
      Kringle node = ring.node(0);
      ring.get(node.store().put("names/a", "{\"first_name\":\"Eve\",\"age\":36}"), MINUTE);
      ring.get(node.store().map("names", Name.class).update("a", old -> Update.set(ADA)), MINUTE);
      assertThat(ring.get(node.store().get("names/a"), MINUTE).text())
          .contains("{\"first_name\":\"Ada\",\"age\":36}");

      KringleMap<List<Shape>> drawings =
          node.store().map("drawings", new TypeToken<List<Shape>>() {});
      ring.get(drawings.put("a", List.of(new Circle(1))), MINUTE);
      assertThat(ring.get(drawings.get("a"), MINUTE)).contains(List.of(new Circle(1)));
    }
  }
}
