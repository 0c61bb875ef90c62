package io.kringle.samples;

import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.ServiceException;
import io.kringle.Update;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the stock of an {@link OrderService}. An item's reservations are in the same record as its
 * quantity, so one atomic update changes both, and a repeated reservation has no effect. A record
 * holds some ten thousand reservations; a real shop would archive old ones.
 */
public final class Stock {
  /** The code of the error for an order that exceeds the stock. Its body is a {@link Shortage}. */
  public static final String OUT_OF_STOCK = "out-of-stock";

  private static final Level EMPTY = new Level(0, Map.of());

  private final KringleMap<Level> levels;

  /** The body of the error {@link #OUT_OF_STOCK}. */
  public record Shortage(String item, int available) {}

  /** The stock of one item, and the quantities that are reserved, by order id. */
  public record Level(int available, Map<String, Integer> reserved) {

    private Update<Level> reserve(String order, int quantity) {
      if (reserved.containsKey(order) || quantity > available) {
        return Update.none();
      }
      Map<String, Integer> more = new TreeMap<>(reserved);
      more.put(order, quantity);
      return Update.set(new Level(available - quantity, more));
    }
  }

  Stock(Kringle node) {
    levels = node.store().map("stock", Level.class);
  }

  /** Adds an item with its initial quantity, unless the item exists. */
  public void create(String item, int quantity) {
    levels.putIfAbsent(item, new Level(quantity, Map.of())).await();
  }

  /** Returns the stock of an item. An unknown item has none. */
  public Level level(String item) {
    return levels.get(item).await().orElse(EMPTY);
  }

  /** Reserves a quantity once per order, or throws the error {@link #OUT_OF_STOCK}. */
  void reserve(String order, String item, int quantity) {
    Level level =
        levels
            .update(item, old -> old.orElse(EMPTY).reserve(order, quantity))
            .await()
            .entry()
            .value()
            .orElse(EMPTY);
    if (!level.reserved().containsKey(order)) {
      throw new ServiceException(OUT_OF_STOCK, new Shortage(item, level.available()));
    }
  }
}
