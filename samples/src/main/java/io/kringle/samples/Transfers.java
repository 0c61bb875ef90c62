package io.kringle.samples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.CommitResult;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.ServiceException;
import io.kringle.StoreWrite;
import io.kringle.TransactionalMap;
import io.kringle.WriteCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A sample of transactions that moves money, and registers unique e-mail addresses. */
public final class Transfers {
  private Transfers() {}

  /** Runs the example on a ring of one node. */
  public static void main(String[] arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      KringleStore store = node.store();
      KringleMap<Long> balances = store.map("balances", Long.class);
      balances.put("ann", 100L).await();

      transfer(store, "ann", "bob", 30);
      try {
        transfer(store, "ann", "bob", 80);
      } catch (ServiceException refused) {
        System.out.println(refused.code());
      }
      List<Optional<Long>> both =
          store.transactAndGet(tx -> tx.map(balances).getAll(List.of("ann", "bob"))).await();
      System.out.println(both.stream().flatMap(Optional::stream).toList());

      System.out.println(register(store, "ann", "ann@example.com"));
      System.out.println(register(store, "anna", "ann@example.com"));
    }
  }

  static void transfer(KringleStore store, String from, String to, long amount) {
    KringleMap<Long> balances = store.map("balances", Long.class);
    store
        .transact(tx -> {
          TransactionalMap<Long> accounts = tx.map(balances);
          long available = accounts.get(from).orElse(0L);
          if (available < amount) {
            throw new ServiceException("insufficient-funds");
          }
          accounts.put(from, available - amount);
          accounts.put(to, accounts.get(to).orElse(0L) + amount);
        })
        .await();
  }

  static String register(KringleStore store, String name, String email) {
    CommitResult result =
        store
            .commit(
                Map.of(
                    "users/" + name,
                    WriteCondition.ABSENT,
                    "emails/" + email,
                    WriteCondition.ABSENT),
                List.of(
                    StoreWrite.put("users/" + name, email.getBytes(UTF_8)),
                    StoreWrite.put("emails/" + email, name.getBytes(UTF_8))))
            .await();
    return result.committed() ? "registered" : result.failed().get(0).key() + " is taken";
  }
}
