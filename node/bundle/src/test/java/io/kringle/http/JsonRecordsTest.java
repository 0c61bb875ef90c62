package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.QueueLimits;
import io.kringle.fixtures.Contract;
import io.kringle.http.model.HttpJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Route;
import io.kringle.spi.BackupService;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JavaType;

/** The routes send the records of the Java API, not copies, and a client can read them back. */
@Tag("long")
final class JsonRecordsTest {
  /** The records that resemble one of the Java API, and what they do besides. */
  private static final Map<String, String> DIFFERENT =
      Map.of(
          "BlobJson$Delivery",
          "hides the address and the tags of the node",
          "StoreJson$Entry",
          "inlines the value, and is also an event of a watch");

  private static final Map<Class<?>, Object> SAMPLES =
      Map.ofEntries(
          Map.entry(String.class, "a".repeat(40)),
          Map.entry(Headers.class, Headers.of("tenant", "acme")),
          Map.entry(boolean.class, true),
          Map.entry(int.class, 2),
          Map.entry(Integer.class, 2),
          Map.entry(Long.class, 2L),
          Map.entry(long.class, 1L << 21),
          Map.entry(double.class, 1.0),
          Map.entry(OptionalInt.class, OptionalInt.of(2)),
          Map.entry(OptionalLong.class, OptionalLong.of(2)),
          Map.entry(Duration.class, Duration.ofMinutes(1)),
          Map.entry(Instant.class, Instant.EPOCH),
          Map.entry(byte[].class, new byte[] {-1, 0}),
          Map.entry(BitSet.class, BitSet.valueOf(new long[] {5})),
          Map.entry(Map.class, Map.of()),
          Map.entry(QueueLimits.Rate.class, QueueLimits.Rate.parse("5/1s")));

  @Test
  void noBodyMirrorsARecordOfTheJavaApi() {
    Set<Class<?>> api = new LinkedHashSet<>();
    Stream.of(Kringle.class, BackupService.class).forEach(root -> collect(root, api));
    Map<String, String> mirrors = new TreeMap<>();

    for (Class<?> body : bodies()) {
      for (Class<?> original : api) {
        if (!isApi(body) && original.isRecord() && mirrors(body, original)) {
          mirrors.put(body.getName().replaceFirst(".*\\.", ""), original.getName());
        }
      }
    }

    assertThat(mirrors).as("send the API's record instead").containsOnlyKeys(DIFFERENT.keySet());
  }

  @Test
  void everyRecordOfTheJavaApiIsReadBackAndMatchesItsSchema() throws Exception {
    List<Class<?>> records = bodies().stream().filter(JsonRecordsTest::isApi).toList();
    assertThat(records).hasSizeGreaterThan(30);

    for (Class<?> type : records) {
      Object sample = sample(type);
      byte[] json = HttpJson.write(sample);

      assertThat(HttpJson.read(json, type)).usingRecursiveComparison().isEqualTo(sample);
      Contract.checkRecord(type, HttpJson.MAPPER.readTree(json));
    }
  }

  /** A mirror is made from its original alone, or has most of its components. */
  private static boolean mirrors(Class<?> body, Class<?> original) {
    Set<String> shared = new HashSet<>(components(body));
    shared.retainAll(components(original));
    int most = Math.max(components(body).size(), components(original).size());
    return shared.size() >= 3 && 3 * shared.size() >= 2 * most
        || Stream.of(body.getDeclaredMethods())
            .filter(method -> Modifier.isStatic(method.getModifiers()))
            .filter(method -> method.getReturnType() == body)
            .anyMatch(method -> List.of(method.getParameterTypes()).equals(List.of(original)));
  }

  private static List<String> components(Class<?> record) {
    return Stream.of(record.getRecordComponents())
        .map(component -> component.getName().replaceFirst("Millis$", ""))
        .toList();
  }

  /** Returns the records in all requests, responses and events. */
  private static List<Class<?>> bodies() {
    Set<Class<?>> found = new LinkedHashSet<>();
    for (Route route : RouteTable.ROUTES) {
      List<Body> bodies = new ArrayList<>(route.signature().events().values());
      route.signature().responses().values().forEach(bodies::addAll);
      bodies.add(route.signature().request());
      bodies.forEach(body -> body.json().ifPresent(type -> collect(type, found)));
    }
    return found.stream()
        .filter(Class::isRecord)
        .filter(type -> !SAMPLES.containsKey(type))
        .toList();
  }

  /** Follows the components of records, and the methods of the API's interfaces. */
  private static void collect(Type generic, Set<Class<?>> found) {
    JavaType type = HttpJson.MAPPER.constructType(generic);
    Class<?> raw = type.getRawClass();
    if (generic instanceof ParameterizedType parameterized) {
      Stream.of(parameterized.getActualTypeArguments()).forEach(each -> collect(each, found));
    }
    if (!raw.getName().startsWith("io.kringle.") || !found.add(raw)) {
      return;
    }
    if (raw.isRecord()) {
      Stream.of(raw.getRecordComponents()).forEach(each -> collect(each.getGenericType(), found));
    } else {
      for (Method method : raw.getMethods()) {
        collect(method.getGenericReturnType(), found);
        Stream.of(method.getGenericParameterTypes()).forEach(each -> collect(each, found));
      }
    }
  }

  private static boolean isApi(Class<?> type) {
    return type.getPackageName().matches("io\\.kringle(\\.spi)?");
  }

  private static Object sample(Type generic) throws ReflectiveOperationException {
    JavaType type = HttpJson.MAPPER.constructType(generic);
    Class<?> raw = type.getRawClass();
    if (SAMPLES.containsKey(raw)) {
      return SAMPLES.get(raw);
    } else if (raw == Optional.class) {
      return Optional.of(sample(type.getReferencedType()));
    } else if (raw == List.class) {
      return List.of(sample(type.getContentType()));
    } else if (raw.isEnum()) {
      return raw.getEnumConstants()[0];
    }
    List<Object> values = new ArrayList<>();
    for (RecordComponent component : raw.getRecordComponents()) {
      values.add(sample(component.getGenericType()));
    }
    Class<?>[] types =
        Stream.of(raw.getRecordComponents()).map(RecordComponent::getType).toArray(Class<?>[]::new);
    return raw.getConstructor(types).newInstance(values.toArray());
  }
}
