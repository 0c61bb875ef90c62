package io.kringle.store;

import static io.kringle.store.StoreFixture.failure;
import static io.kringle.store.StoreFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.spi.json.JsonCodec;
import io.kringle.replication.Versioned;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Failure.Kind;
import io.kringle.ring.Result;
import io.kringle.store.Entities.Entity;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Values of a type in the store. */
final class EntitiesTest {
  record Account(String owner, int balance) {
    Account plus(int amount) {
      return new Account(owner, balance + amount);
    }
  }

  private final StoreFixture fixture = StoreFixture.create();
  private final FakeRecords records = fixture.records;
  private final Entities<Account> accounts =
      new Entities<>(fixture.store, new JsonCodec<>(Account.class));

  private Result<Entity<Account>> get() {
    return fixture.await(done -> accounts.get("k", done));
  }

  private Result<Entity<Account>> update(UnaryOperator<Optional<Account>> change) {
    return fixture.await(
        done ->
            accounts.update(
                "k", change, KeyValues.AsyncResolver::inTheStep, UpdateOptions.DEFAULT, done));
  }

  @Test
  void whatIsStoredIsReadAsItsType() {
    records.store("k", 1, Optional.of(Bytes.utf8("{\"owner\":\"Ada\",\"balance\":5}")));
    assertThat(value(get())).isEqualTo(new Entity<>("k", 1, Optional.of(new Account("Ada", 5))));
  }

  @Test
  void whatWasNeverWrittenIsEmptyAndAnUpdateMayBegin() {
    assertThat(value(get())).isEqualTo(new Entity<>("k", 0, Optional.empty()));
    assertThat(value(update(current -> Optional.of(current.orElse(new Account("Ada", 0)).plus(1)))))
        .isEqualTo(new Entity<>("k", 1, Optional.of(new Account("Ada", 1))));
  }

  @Test
  void unknownFieldsSurviveAnUpdate() {
    records.store(
        "k",
        7,
        Optional.of(Bytes.utf8("{\"owner\":\"Ada\",\"balance\":5,\"limit\":{\"day\":100}}")));
    assertThat(value(update(current -> current.map(account -> account.plus(1)))))
        .isEqualTo(new Entity<>("k", 8, Optional.of(new Account("Ada", 6))));
    assertThat(records.stored("k").value().orElseThrow().toUtf8())
        .isEqualTo("{\"owner\":\"Ada\",\"balance\":6,\"limit\":{\"day\":100}}");
  }

  @Test
  void anUpdateThatAbandonsWritesNothing() {
    Bytes stored = Bytes.utf8("{\"owner\":\"Ada\",\"balance\":5}");
    records.store("k", 7, Optional.of(stored));
    assertThat(value(update(current -> Optional.empty())))
        .isEqualTo(new Entity<>("k", 7, Optional.of(new Account("Ada", 5))));
    assertThat(records.stored("k")).isEqualTo(new Versioned(7, Optional.of(stored)));
  }

  @Test
  void aRecordOfATypeThatIsNotKnownHereIsNamedAndStaysAsItIs() {
    Versioned stranger = new Versioned(7, Optional.of(Bytes.utf8("[\"another\",\"type\"]")));
    records.store("k", stranger.version(), stranger.value());
    Failure unreadable = failure(get());
    assertThat(unreadable.kind()).isEqualTo(Kind.INVALID);
    assertThat(unreadable.message()).contains("the value of 'k'").contains("of JSON as Account");

    Failure refused = failure(update(current -> Optional.of(new Account("Eve", 0))));
    assertThat(refused.kind()).isEqualTo(Kind.REFUSED);
    assertThat(refused.message()).contains("'k'").contains("of JSON as Account");
    assertThat(records.stored("k")).isEqualTo(stranger);
  }
}
