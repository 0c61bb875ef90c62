package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** A class that cannot round-trip is refused before any value has shown it. */
@SuppressWarnings("UnusedVariable") // Justification: fields without a getter are the subject.
final class ClassCheckTest {
  static final class Account {
    public long balance;
    private int failures;
  }

  static final class History {
    public int size;
    private final List<String> events = new ArrayList<>();
  }

  static final class Login {
    private final String password;

    @JsonCreator
    Login(@JsonProperty("password") String password) {
      this.password = password;
    }
  }

  static final class Rows extends ArrayList<String> {
    private static final long serialVersionUID = 1;
    public int total;
  }

  static final class Money {
    public final long cents;

    Money(long cents, boolean isDebt) {
      this.cents = isDebt ? -cents : cents;
    }
  }

  record Prefixed(String id) {
    Prefixed {
      id = "id-" + id;
    }
  }

  record Wallet(Map<String, List<Optional<Account>>> accounts) {}

  sealed interface Command {}

  record Open(Account account) implements Command {}

  record Offer(Runnable action) {}

  record ByRecord(Map<Offer, Integer> counts) {}

  record Sku(String code) {}

  record Stock(Map<Sku, Integer> counts) {}

  record Ranking(SortedSet<Sku> best) {}

  record Flags(BitSet bits) {}

  record Visits(LongAdder count) {}

  static final class Holder {
    private String fullName;
    private long balance;

    public String getName() {
      return fullName;
    }

    public void setName(String name) {
      fullName = name;
    }
  }

  record User(String mail, String password) {
    User {
      if (!mail.contains("@")) {
        throw new IllegalArgumentException("no address");
      }
      password = "hash" + password.hashCode();
    }
  }

  static final class Price {
    private long cents;
    private long discount;

    public String getAmount() {
      return Long.toString(cents);
    }

    public void setAmount(String amount) {
      cents = Long.parseLong(amount);
    }
  }

  record Comment(String text) {
    Comment {
      text = text.replace("&", "&amp;");
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Refund.class))
  interface Payment {}

  static final class Refund implements Payment {
    public final long cents;

    Refund(long cents, boolean isDebt) {
      this.cents = isDebt ? -cents : cents;
    }
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        arguments(Price.class, "Price.discount"),
        arguments(Comment.class, "Comment.text"),
        arguments(Payment.class, "cannot create Refund"),
        arguments(Stock.class, "Stock.counts"),
        arguments(Ranking.class, "Ranking.best"),
        arguments(Flags.class, "Flags.bits"),
        arguments(Visits.class, "Visits.count"),
        arguments(Holder.class, "Holder.balance"),
        arguments(User.class, "User.password"),
        arguments(Account.class, "Account.failures"),
        arguments(History.class, "History.events"),
        arguments(Login.class, "Login.password"),
        arguments(Rows.class, "Rows.total"),
        arguments(Money.class, "cannot create Money"),
        arguments(Prefixed.class, "Prefixed.id"),
        arguments(Wallet.class, "Account.failures"),
        arguments(Command.class, "Account.failures"),
        arguments(Offer.class, "Offer.action"),
        arguments(ByRecord.class, "Key deserializer"));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void namesWhatWouldBeLost(Class<?> type, String fault) {
    assertRefused(JsonFormat.DEFAULT, type, fault);
  }

  private static void assertRefused(JsonFormat format, Class<?> type, String fault) {
    assertThatIllegalArgumentException()
        .isThrownBy(new JsonCodec<>(type, format)::checkClass)
        .withMessageContainingAll(fault, "would not read back");
  }

  @Test
  void refusesAValueThatHappensToLoseNothing() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PayloadTypes.DEFAULT.of(Wallet.class).write(new Wallet(Map.of())));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  interface Event {}

  static final class Paid implements Event {
    public int amount;
    private String receipt;
  }

  @Test
  void judgesASubtypeThatNothingListsWhenItIsFirstWritten() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PayloadTypes.DEFAULT.of(Event.class).write(new Paid()))
        .withMessageContaining("Paid.receipt");
  }

  static final class Shelf {
    public List<String> items = new ArrayList<>();

    public List<String> getEverything() {
      return items;
    }
  }

  record Total(int net) {
    public int getGross() {
      return 2 * net;
    }
  }

  @Test
  void judgesAClassWithTheApplicationsMapper() {
    JsonFormat plain = JsonFormat.of(JsonMapper.builderWithJackson2Defaults().build());

    assertRefused(plain, Shelf.class, "Shelf.everything");
    assertRefused(plain, Total.class, "Total.gross");
  }

  record Counted(String name) {
    private static final AtomicInteger CREATED = new AtomicInteger();

    Counted {
      CREATED.incrementAndGet();
    }
  }

  @Test
  void judgesAClassOnlyOnce() {
    Counted value = new Counted("a");
    PayloadTypes.DEFAULT.of(Counted.class).write(value);
    int created = Counted.CREATED.get();

    PayloadTypes.DEFAULT.of(Counted.class).write(value);

    assertThat(Counted.CREATED).hasValue(created);
  }
}
