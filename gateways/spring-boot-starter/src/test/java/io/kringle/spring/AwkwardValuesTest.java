package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** On every path of the API, a value reads back as Jackson reads it, or its class is refused. */
@Tag("long")
final class AwkwardValuesTest {
  /** The generic methods that serialize nothing, or only what a {@link TypedPath} does. */
  private static final List<String> WITHOUT_PATH =
      List.of(
          // They do not touch a codec.
          "KringleFuture\\..*|Kringle.feature|KringleBuilder.set|KringleStore.(transactAndGet|watch)",
          "IndexQuery.(atLeast|atMost|greaterThan|lessThan)",
          // They are, or are called by, the codec.
          "(Jackson|Kringle)Codec.encode|ServiceException.received",
          // They only hold a value.
          "(DurableEntity|EntityEffect|EntityType|Message|Output|Timer).new|Update.map",
          "(Entry|Hit|KeyResult|MapPage|UpdateResult).new",
          // They only receive values.
          "KringleMap.(forEach|watch|watchPrefix)|Handler.handle",
          "SagaContext.findResult|SagaDefinition.compensate",
          // The result of a task is only ever read as text.
          "KringleQueue.(workWithResult|workAsync)");

  private static ConfigurableApplicationContext spring;

  @EnableCaching
  @AutoConfigurationPackage
  static class WebApplication {
    @Bean
    JsonMapper mapper() {
      return JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .build();
    }
  }

  @BeforeAll
  static void start() {
    spring = Applications.of(WebApplication.class).run("--kringle.mapper=application");
  }

  @AfterAll
  static void stop() {
    spring.close();
  }

  @ParameterizedTest
  @EnumSource
  void withTheDefaultCodec(TypedPath path) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      assertKeptOrRefused(path, ring.node(0), stage -> ring.get(stage, Duration.ofMinutes(2)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void withTheMapperOfASpringApplication(TypedPath path) {
    assertKeptOrRefused(path, spring.getBean(Kringle.class), Await::join);
  }

  private record Refusal(String reason) {}

  private static void assertKeptOrRefused(
      TypedPath path, Kringle node, Function<CompletionStage<Object>, Object> await) {
    List<AwkwardValue<?>> values = AwkwardValue.all();
    List<CompletionStage<Object>> trips = new ArrayList<>();
    for (AwkwardValue<?> value : values) {
      trips.add(path.roundTrip(node, value).exceptionally(e -> new Refusal(e.toString())));
    }
    SoftAssertions softly = new SoftAssertions();
    for (int i = 0; i < values.size(); i++) {
      AwkwardValue<?> value = values.get(i);
      Object outcome = await.apply(trips.get(i));
      if (value.expected().isPresent()) {
        assertEqual(softly, value, outcome);
      } else if (!outcome.equals(TypedPath.NOT_CACHED)) {
        softly.assertThat(outcome.toString()).as(value.name()).matches("(?s)Refusal.*read back.*");
      }
    }
    softly.assertAll();
  }

  private static void assertEqual(SoftAssertions softly, AwkwardValue<?> value, Object copy) {
    softly
        .assertThat(copy)
        .as(value.name())
        .usingRecursiveComparison()
        .withEqualsForType((one, other) -> true, Lock.class)
        .withEqualsForType(Double::equals, Double.class)
        .isEqualTo(value.expected().orElseThrow());
  }

  /** A method's caller does not know that JSON is involved, so it must see no change at all. */
  @Test
  void aSpringCacheReturnsExactlyWhatWasCachedOrMisses() {
    Cache cache = spring.getBean(CacheManager.class).getCache("awkward");
    SoftAssertions softly = new SoftAssertions();
    for (AwkwardValue<?> value : AwkwardValue.all()) {
      cache.put(value.name(), value.value());
      Object hit = cache.get(value.name(), value.type());
      if (value.isKeptExactly()) {
        assertEqual(softly, value, hit);
      } else {
        softly.assertThat(hit).as(value.name()).isNull();
      }
    }
    softly.assertAll();
  }

  @Test
  void everyMethodOfTheApiThatTakesAnApplicationsTypeIsOnAPath() throws IOException {
    Set<String> typed = new TreeSet<>();
    for (Resource file :
        new PathMatchingResourcePatternResolver().getResources("classpath*:io/kringle/*.class")) {
      Class<?> type =
          ClassUtils.resolveClassName(
              "io.kringle." + file.getFilename().replace(".class", ""), null);
      Stream.<Executable>concat(
              Stream.of(type.getDeclaredMethods()), Stream.of(type.getConstructors()))
          .filter(each -> Modifier.isPublic(type.getModifiers() & each.getModifiers()))
          .filter(AwkwardValuesTest::isTyped)
          .map(each ->
              type.getSimpleName() + "." + (each instanceof Method ? each.getName() : "new"))
          .forEach(typed::add);
    }
    typed.removeIf(method -> WITHOUT_PATH.stream().anyMatch(method::matches));

    assertThat(Stream.of(TypedPath.values()).flatMap(path -> path.methods.stream()))
        .containsExactlyInAnyOrderElementsOf(typed);
  }

  /** A default method can only call the others. */
  private static boolean isTyped(Executable executable) {
    return !executable.isSynthetic()
        && !(executable instanceof Method method && method.isDefault())
        && !executable.getName().equals("equals")
        && Stream.of(executable.getGenericParameterTypes()).anyMatch(AwkwardValuesTest::isOpen);
  }

  private static boolean isOpen(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Stream.of(generic.getActualTypeArguments()).anyMatch(AwkwardValuesTest::isOpen);
    }
    return type instanceof WildcardType wildcard
        ? isOpen(wildcard.getUpperBounds()[0])
        : type instanceof TypeVariable<?> || type == Object.class;
  }
}
