package io.kringle.samples;

import io.kringle.KeyPage;
import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.ScanOptions;
import java.util.List;

/** Lists the recent orders of one user page by page, counts all of them, and deletes them. */
public final class PrefixScans {
  private PrefixScans() {}

  /** Runs the example on a ring of one node. */
  public static void main(String[] arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      KringleStore store = node.store();
      for (String month : List.of("2026-07", "2025-12", "2026-01", "2026-03")) {
        store.put("user/42/" + month, "an order").await();
        store.put("user/43/" + month, "an order").await();
      }

      ScanOptions recent = ScanOptions.prefix("user/42/").withFrom("user/42/2026").withLimit(2);
      KeyPage first = store.scanKeys(recent).await();
      KeyPage second = store.scanKeys(recent.withAfter(first.next())).await();
      long count = store.count("user/42/").await();
      System.out.println(first.keys() + " " + second.keys() + " of " + count);

      long deleted = store.deleteByPrefix("user/42/").await();
      System.out.println(deleted + " deleted, " + store.count("user/").await() + " left");
    }
  }
}
