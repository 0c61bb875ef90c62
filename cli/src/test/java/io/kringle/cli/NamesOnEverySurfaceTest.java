package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KeyLocation;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.PublishResult;
import io.kringle.SubscribeOptions;
import io.kringle.cli.client.NodeClient;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** One name is one key, and one topic, to Java, to HTTP and to the command line's client. */
@Tag("integration")
class NamesOnEverySurfaceTest {
  private static final int MAX_SIZE = 60;

  private static Kringle node;
  private static NodeClient http;

  @BeforeContainer
  static void start() {
    node = Kringle.builder().http("127.0.0.1:0").startAndWait();
    http = new NodeClient(URI.create("http://" + node.httpEndpoint().orElseThrow()));
  }

  @AfterContainer
  static void stop() {
    node.close();
  }

  /** Any text that has UTF-8, and above all such as means something in a path. */
  @Provide
  Arbitrary<String> names() {
    Arbitrary<String> any =
        Arbitraries.strings()
            .all()
            .ofMinLength(1)
            .ofMaxLength(MAX_SIZE)
            .map(NamesOnEverySurfaceTest::utf8);
    Arbitrary<String> paths =
        Arbitraries.strings().withChars("./%+?#&=; \\\0\n2eEfF").ofMinLength(1).ofMaxLength(8);
    return Arbitraries.oneOf(any, paths);
  }

  private static String utf8(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Property(tries = 300)
  void sameKeysWorkOverHttpAndJavaApi(@ForAll("names") String key) throws InterruptedException {
    byte[] value = key.getBytes(StandardCharsets.UTF_8);
    assertThat(http.put("/v1/kv/{key}", key).body(value).send().status()).isBetween(200, 201);
    assertThat(join(node.store().get(key)).value()).hasValue(value);

    join(node.store().put(key, "from Java: " + key));
    assertThat(http.get("/v1/kv/{key}", key).send().text()).isEqualTo("from Java: " + key);
    assertThat(http.get("/v1/locate/{key}", key).read(KeyLocation.class).key()).isEqualTo(key);
  }

  @Example
  void rejectsNameWithUnpairedSurrogate() {
    String half = "half \uD83D";
    for (CompletionStage<?> refused :
        List.of(
            node.store().put(half, "v"),
            node.store().get(half),
            node.store().scan(Optional.empty(), half, 1),
            node.store().watchPrefix(half, change -> {}),
            node.locate(half),
            node.topics().publish(half, "m"),
            node.topics().subscribe(half, message -> {}))) {
      assertThatThrownBy(() -> join(refused))
          .hasRootCauseInstanceOf(KringleException.class)
          .rootCause()
          .extracting(failure -> ((KringleException) failure).kind())
          .isEqualTo(KringleException.Kind.INVALID);
    }
    assertThatThrownBy(() -> SubscribeOptions.DEFAULT.durable(half))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Property(tries = 100)
  void sameTopicNamesWorkOverHttpAndJavaApi(@ForAll("names") String topic)
      throws InterruptedException {
    long sequence =
        http.post("/v1/topics/{topic}", topic)
            .body("over HTTP")
            .read(PublishResult.class)
            .sequence();
    assertThat(join(node.topics().publish(topic, "in Java")).sequence()).isEqualTo(sequence + 1);
  }
}
