package io.kringle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The default methods of the API pass the right arguments to the methods that a node implements.
 */
final class ShorthandsTest {
  private static final Optional<Duration> FOREVER = Optional.empty();
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<List<Object>> calls = new ArrayList<>();

  /** Records the name and the arguments of each abstract method, with bytes as text. */
  private <T> T recording(Class<T> type) {
    InvocationHandler recorder =
        (proxy, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          List<Object> call = new ArrayList<>(List.of(method.getName()));
          for (Object each : arguments) {
            call.add(each instanceof byte[] bytes ? new String(bytes, UTF_8) : each);
          }
          calls.add(call);
          return method.getReturnType() == type ? proxy : null;
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, recorder));
  }

  private void assertCalls(Runnable shorthand, Object... expected) {
    calls.clear();
    shorthand.run();
    assertThat(calls).containsExactly(List.of(expected));
  }

  private void assertPuts(Runnable shorthand, WriteCondition condition, Optional<Duration> expiry) {
    assertCalls(shorthand, "put", "k", "ü", condition, expiry, Optional.empty());
  }

  @Test
  void storeWritesCarryTheirConditionAndExpiry() {
    KringleStore store = recording(KringleStore.class);

    assertPuts(() -> store.put("k", "ü"), WriteCondition.NONE, FOREVER);
    assertPuts(() -> store.put("k", "ü", HOUR), WriteCondition.NONE, Optional.of(HOUR));
    assertPuts(() -> store.putIfAbsent("k", "ü"), WriteCondition.ABSENT, FOREVER);
    assertPuts(() -> store.putIfPresent("k", "ü".getBytes(UTF_8)), WriteCondition.PRESENT, FOREVER);
    assertPuts(() -> store.putIfVersion("k", "ü", 7), new WriteCondition.AtVersion(7), FOREVER);
    assertCalls(
        () -> store.expire("k", HOUR), "setExpiry", "k", WriteCondition.NONE, Optional.of(HOUR));
    assertCalls(() -> store.persist("k"), "setExpiry", "k", WriteCondition.NONE, FOREVER);
    assertCalls(
        () -> store.scan(Optional.of("a"), "p", 5),
        "scan",
        new ScanOptions("p", "", Optional.of("a"), 5, false));
  }

  @Test
  void mapWritesCarryTheirConditionAndExpiry() {
    @SuppressWarnings("unchecked") // Justification: the recorder accepts values of any type.
    KringleMap<Integer> map = recording(KringleMap.class);

    assertCalls(() -> map.put("k", 1), "put", "k", 1, WriteCondition.NONE, FOREVER);
    assertCalls(() -> map.put("k", 1, HOUR), "put", "k", 1, WriteCondition.NONE, Optional.of(HOUR));
    assertCalls(() -> map.putIfAbsent("k", 1), "put", "k", 1, WriteCondition.ABSENT, FOREVER);
    assertCalls(() -> map.putIfPresent("k", 1), "put", "k", 1, WriteCondition.PRESENT, FOREVER);
    assertCalls(
        () -> map.putIfVersion("k", 1, 7), "put", "k", 1, WriteCondition.version(7), FOREVER);
    assertCalls(
        () -> map.expire("k", HOUR), "setExpiry", "k", WriteCondition.NONE, Optional.of(HOUR));
    assertCalls(() -> map.persist("k"), "setExpiry", "k", WriteCondition.NONE, FOREVER);
    assertCalls(map::clear, "deleteByPrefix", "");
  }

  @Test
  void theBuilderWritesSettingsAsAConfigurationFileDoes() {
    KringleBuilder builder = recording(KringleBuilder.class);

    assertCalls(() -> builder.onStop(OnStop.KEEP_PLACE), "set", "on-stop", "keep-place");
    assertCalls(() -> builder.durability(Durability.FSYNC), "set", "durability", "fsync");
    assertCalls(() -> builder.seeds("a:1", "b:2"), "set", "seeds", List.of("a:1", "b:2"));
    assertCalls(() -> builder.credential(Path.of("c")), "set", "security.credential", "c");
    assertCalls(() -> builder.ringCertificate(Path.of("r")), "set", "security.issuers", "r");
    assertCalls(builder::mayStartRing, "set", "may-start-ring", true);
    assertCalls(builder::client, "set", "client", true);
  }
}
