package io.kringle.samples;

import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.NonRetryableException;
import io.kringle.Update;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps the stock of an {@link OrderService}. An item's reservations are in the same record as its
 * quantity, so one atomic update changes both, and a repeated reservation has no effect. A record
 * holds some ten thousand reservations; a real shop would archive old ones.
 */
public final class Stock {
  /** The code of the error for an order that exceeds the stock. Its body is a {@link Shortage}. */
  public static final String OUT_OF_STOCK = "out-of-stock";

  private static final Level EMPTY = new Level(0, Map.of(), Set.of());

  private final KringleMap<Level> levels;

  /** The body of the error {@link #OUT_OF_STOCK}. */
  public record Shortage(String item, int available) {}

  /**
   * The stock of one item.
   *
   * @param reserved the reserved quantities, by order id
   * @param released the orders that were undone; a reservation that arrives late is ignored
   */
  public record Level(int available, Map<String, Integer> reserved, Set<String> released) {

    private Update<Level> reserve(String order, int quantity) {
      if (reserved.containsKey(order) || released.contains(order) || quantity > available) {
        return Update.none();
      }
      Map<String, Integer> more = new TreeMap<>(reserved);
      more.put(order, quantity);
      return Update.set(new Level(available - quantity, more, released));
    }

    private Update<Level> release(String order) {
      Map<String, Integer> fewer = new TreeMap<>(reserved);
      fewer.remove(order);
      Set<String> more = new TreeSet<>(released);
      more.add(order);
      return Update.set(new Level(available + reserved.getOrDefault(order, 0), fewer, more));
    }
  }

  Stock(Kringle node) {
    levels = node.store().map("stock", Level.class);
  }

  /** Adds an item with its initial quantity, unless the item exists. */
  public void create(String item, int quantity) {
    levels.putIfAbsent(item, new Level(quantity, Map.of(), Set.of())).await();
  }

  /** Returns the stock of an item. An unknown item has none. */
  public Level level(String item) {
    return levels.get(item).await().orElse(EMPTY);
  }

  /** Reserves a quantity once per order, or fails the saga's step with {@link #OUT_OF_STOCK}. */
  void reserve(String order, String item, int quantity) {
    Level level =
        levels
            .update(item, old -> old.orElse(EMPTY).reserve(order, quantity))
            .await()
            .entry()
            .value()
            .orElse(EMPTY);
    if (!level.reserved().containsKey(order)) {
      throw new NonRetryableException(OUT_OF_STOCK);
    }
  }

  /** Returns the quantity of an order to the stock, if it was reserved. */
  void release(String order, String item) {
    levels
        .update(item, old -> old.map(level -> level.release(order)).orElse(Update.none()))
        .await();
  }
}
