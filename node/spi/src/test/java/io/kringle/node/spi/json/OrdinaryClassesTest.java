package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;

/** Classes as applications, Lombok and Kotlin produce them are accepted with any data. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod"}) // Justification: Jackson uses the members.
final class OrdinaryClassesTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000, 123_456_789);

  record Annotated(
      @com.fasterxml.jackson.annotation.JsonFormat(
              pattern = "yyyy-MM-dd'T'HH:mm:ssX",
              timezone = "UTC")
          Instant seconds,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> tags,
      @JsonIgnore String password,
      @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String secret,
      @JsonUnwrapped Email email) {}

  record Email(String address) {
    Email {
      address = address.trim().toLowerCase(Locale.ROOT);
    }
  }

  record Validated(String iban) {
    Validated {
      if (iban.length() < 5) {
        throw new IllegalArgumentException("too short");
      }
    }
  }

  record Sku(@JsonValue String code) {}

  record Library(
      Map<Sku, BigDecimal> prices,
      Optional<UUID> id,
      URI link,
      Currency currency,
      AtomicLong count,
      JsonNode tree,
      Object any) {}

  @Retention(RetentionPolicy.RUNTIME)
  @interface Transient {}

  /** A JPA entity with a cached hash code. */
  static class Customer {
    private Long id = 1L;
    private Date created = Timestamp.from(NOW);
    @JsonManagedReference private List<Purchase> purchases = new ArrayList<>();
    @Transient private String label = "shown";
    private int hash;

    public Long getId() {
      return id;
    }

    public Date getCreated() {
      return created;
    }

    public List<Purchase> getPurchases() {
      return purchases;
    }

    public List<Purchase> getOpenPurchases() {
      return purchases;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Customer customer && Objects.equals(id, customer.id);
    }

    @Override
    public int hashCode() {
      hash = hash == 0 ? Objects.hashCode(id) : hash;
      return hash;
    }
  }

  static final class Hashed {
    public String name = "a";
    private int hash;

    @Override
    public int hashCode() {
      hash = hash == 0 ? name.hashCode() : hash;
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Hashed that && name.equals(that.name);
    }
  }

  static final class Purchase {
    @JsonBackReference private Customer customer;
    public int quantity = 2;
  }

  /** Its fields are not named as its properties are, and its setter stamps the time. */
  static final class Bean {
    private static final AtomicLong CLOCK = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean isActive = true;
    private long cents = 150;
    private transient long touched;

    public boolean isActive() {
      return isActive;
    }

    public void setActive(boolean active) {
      isActive = active;
      touched = CLOCK.incrementAndGet();
    }

    public BigDecimal getAmount() {
      return BigDecimal.valueOf(cents, 2);
    }

    public void setAmount(BigDecimal amount) {
      cents = amount.movePointRight(2).longValueExact();
    }
  }

  /** As for Lombok's {@code @Value @Builder @Jacksonized}. */
  @JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    private final String name;

    Built(String name) {
      this.name = name;
    }

    public String getName() {
      return name;
    }

    @JsonPOJOBuilder(withPrefix = "")
    static final class Builder {
      private String name;

      Builder name(String given) {
        name = given;
        return this;
      }

      Built build() {
        return new Built(name);
      }
    }
  }

  /** As for a Kotlin class with a derived and a lazy property. */
  static final class Derived {
    private final String name;
    private final String upper;
    private final Supplier<String> initial$delegate;

    @JsonCreator
    Derived(@JsonProperty("name") String name) {
      this.name = name;
      upper = name.toUpperCase(Locale.ROOT);
      initial$delegate = () -> name.substring(0, 1);
    }

    public String getName() {
      return name;
    }
  }

  static final class Envelope {
    @JsonTypeInfo(
        use = JsonTypeInfo.Id.NAME,
        include = JsonTypeInfo.As.EXTERNAL_PROPERTY,
        property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(Email.class))
    public Object body = new Email("a@b");
  }

  static Stream<Object> values() {
    Customer customer = new Customer();
    customer.purchases.add(new Purchase());
    customer.hash = customer.hashCode();
    return Stream.of(
        new Annotated(NOW, List.of(), "p", "s", new Email("a@b")),
        new Validated("NO9386011117947"),
        new Hashed(),
        new Library(
            Map.of(new Sku("a"), BigDecimal.TEN),
            Optional.empty(),
            URI.create("a:b"),
            Currency.getInstance("NOK"),
            new AtomicLong(1),
            null,
            Map.of("at", NOW)),
        customer,
        new Bean(),
        new Envelope(),
        new Built("a"),
        new Derived("a"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("values")
  void writesWhatJacksonWritesAndReadsItBack(Object value) throws IOException {
    PayloadType<Object> type = new JsonCodec<>(value.getClass(), JsonFormat.DEFAULT);

    byte[] json = type.write(value);

    assertThat(json).isEqualTo(DefaultMapper.INSTANCE.writeValueAsBytes(value));
    assertThat(type.rewrite(json, type.read(json))).isEqualTo(json);
  }
}
