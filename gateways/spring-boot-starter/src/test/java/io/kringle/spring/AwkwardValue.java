package io.kringle.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * A value that JSON handles badly by default, and what a reader must get.
 *
 * @param expected empty if its class must be refused
 */
@SuppressWarnings("UnusedVariable") // Justification: fields without a getter are the subject.
record AwkwardValue<T>(String name, Class<T> type, T value, Optional<Object> expected) {
  record Basket(List<String> items) {
    public List<String> getAll() {
      return items;
    }
  }

  /** A class without {@code equals}, and with two getters for one list. */
  static final class Shelf {
    private final ReentrantLock lock = new ReentrantLock();
    private List<String> items = new ArrayList<>();

    public List<String> getItems() {
      return items;
    }

    public List<String> getEverything() {
      return items;
    }
  }

  static final class Account {
    private int failures;
    public long balance;

    Account afterFailure() {
      failures++;
      return this;
    }
  }

  sealed interface Command {}

  record Add(String item) implements Command {}

  record Checkout() implements Command {}

  record Batch(List<Command> commands, List<String> none, Optional<Command> last) {}

  record Exact(BigDecimal price, ZonedDateTime due, double ratio, Map<String, String> labels) {}

  record Attributes(Map<String, Object> all, JsonNode tree, Collection<String> tags) {}

  record Login(String user, @JsonIgnore String password) {}

  static class Animal {
    public int legs = 4;
  }

  static final class Dog extends Animal {
    public boolean barks = true;
  }

  record Kennel(List<Animal> animals) {}

  record Prefixed(String id) {
    Prefixed {
      id = "id-" + id;
    }
  }

  static final class Retries {
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public Integer maximum = 3;
  }

  record ByRecord(Map<Add, Integer> counts) {}

  interface Discount {}

  record Percent(int amount) implements Discount {}

  record Offer(Discount discount) {}

  static List<AwkwardValue<?>> all() {
    Shelf shelf = new Shelf();
    shelf.items.add("bun");
    Retries unlimited = new Retries();
    unlimited.maximum = null;
    ZonedDateTime due = ZonedDateTime.parse("2026-10-25T02:30:00.000000001+01:00[Europe/Berlin]");
    JsonNodeFactory json = JsonNodeFactory.instance;
    return List.of(
        kept("computed-getter", new Basket(List.of("bun", "tea"))),
        kept("no-equals", shelf),
        new AwkwardValue<>("sealed", Command.class, new Add("bun"), Optional.of(new Add("bun"))),
        kept("nested-sealed", new Batch(List.of(new Checkout()), List.of(), Optional.empty())),
        kept("exact", new Exact(new BigDecimal("1.50"), due, Double.NaN, Map.of("🥨", ""))),
        changed(
            "untyped",
            new Attributes(
                Map.of("n", 1L, "at", Instant.EPOCH, "add", new Add("a"), "ids", Map.of(1, 2)),
                json.objectNode().put("n", 1L),
                Set.of("a")),
            new Attributes(
                Map.of(
                    "n",
                    1,
                    "at",
                    "1970-01-01T00:00:00Z",
                    "add",
                    Map.of("item", "a"),
                    "ids",
                    Map.of("1", 2)),
                json.objectNode().put("n", 1),
                List.of("a"))),
        changed("ignored-field", new Login("ada", "secret"), new Login("ada", null)),
        refused("subclass", new Kennel(List.of(new Dog()))),
        changed("null-with-default", unlimited, new Retries()),
        refused("hidden-field", new Account().afterFailure()),
        refused("changed-by-constructor", new Prefixed("1")),
        refused("record-as-key", new ByRecord(Map.of(new Add("bun"), 1))),
        refused("open-interface", new Offer(new Percent(5))));
  }

  private static AwkwardValue<?> kept(String name, Object value) {
    return changed(name, value, value);
  }

  private static AwkwardValue<?> changed(String name, Object value, Object expected) {
    return of(name, value.getClass(), value, Optional.of(expected));
  }

  private static AwkwardValue<?> refused(String name, Object value) {
    return of(name, value.getClass(), value, Optional.empty());
  }

  private static <T> AwkwardValue<T> of(
      String name, Class<T> type, Object value, Optional<Object> expected) {
    return new AwkwardValue<>(name, type, type.cast(value), expected);
  }

  @SuppressWarnings("ReferenceEquality") // Justification: some of the classes have no equals.
  boolean isKeptExactly() {
    return expected.orElse(null) == value || value instanceof Command;
  }
}
