package io.kringle.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;
import tools.jackson.databind.node.JsonNodeFactory;

final class CacheKeysTest {
  record Hidden(@JsonIgnore Object part) {}

  record Other(Object part) {}

  /** Jackson sees neither field. */
  static final class Query {
    private final String table;
    private final transient String tenant;

    Query(String table, String tenant) {
      this.table = table;
      this.tenant = tenant;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Query query
          && table.equals(query.table)
          && Objects.equals(tenant, query.tenant);
    }

    @Override
    public int hashCode() {
      return table.hashCode();
    }
  }

  static final class Memoizing {
    private final String name = "a";
    private int hash;

    @Override
    public boolean equals(Object other) {
      return other instanceof Memoizing same && name.equals(same.name);
    }

    @Override
    public int hashCode() {
      if (hash == 0) {
        hash = name.hashCode();
      }
      return hash;
    }
  }

  /** Is equal by its id, and only to itself while it has none. */
  static final class Entity {
    final int id;
    final Object details;

    Entity(int id, String name) {
      this.id = id;
      details = new Object[] {name, this};
    }

    @Override
    public boolean equals(Object other) {
      return this == other || (other instanceof Entity entity && id != 0 && id == entity.id);
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  private static List<Object> differentKeys() {
    UUID id = new UUID(1, 2);
    List<Object> parts =
        List.of(
            1,
            1L,
            (short) 1,
            1.0,
            1.0f,
            "1",
            "1L",
            '1',
            new BigDecimal("1.0"),
            new BigDecimal("1.00"),
            "null",
            "?",
            "\ud800",
            "\ud801",
            "\\ud800",
            "a\",\"b",
            id,
            id.toString(),
            DayOfWeek.MONDAY,
            "MONDAY",
            Locale.US,
            Locale.UK,
            String.class,
            Instant.EPOCH,
            Date.from(Instant.EPOCH),
            Date.from(Instant.ofEpochMilli(1)),
            Instant.EPOCH.atZone(ZoneId.of("Asia/Tokyo")),
            Instant.EPOCH.atZone(ZoneId.of("Asia/Seoul")),
            List.of("a", "b"),
            Set.of("a", "b"),
            new String[] {"a", "b"},
            new SimpleKey("a", "b"),
            Map.of("a", "b"),
            Map.entry("a", "b"),
            Map.of(1, 1),
            Map.of("1", 1),
            Optional.of(1),
            Optional.empty(),
            List.of(),
            SimpleKey.EMPTY,
            new byte[] {1},
            new Hidden(null),
            new Entity(1, "a"),
            new Entity(2, "a"),
            JsonNodeFactory.instance.objectNode().put("a", 1),
            JsonNodeFactory.instance.objectNode().put("a", 2),
            new Query("t", "a"),
            new Query("t", "b"),
            new Query("t", null),
            new Query("u", null));
    List<Object> all = new ArrayList<>(parts);
    for (Object part : parts) {
      all.addAll(List.of(new Hidden(part), new Other(part), List.of(part), new SimpleKey(part, 0)));
    }
    return all;
  }

  @Test
  void keysThatAreNotEqualHaveDifferentEntries() {
    assertThat(differentKeys().stream().map(CacheKeys::of)).doesNotHaveDuplicates();
  }

  @Test
  void equalKeysShareAnEntry() {
    assertThat(differentKeys().stream().map(CacheKeys::of).toList())
        .isEqualTo(differentKeys().stream().map(CacheKeys::of).toList());
    assertThat(CacheKeys.of(new Other(new LinkedHashSet<>(List.of(1, 2)))))
        .isEqualTo(CacheKeys.of(new Other(new LinkedHashSet<>(List.of(2, 1)))));
    assertThat(CacheKeys.of(new Entity(1, "first")))
        .isEqualTo(CacheKeys.of(new Entity(1, "other")));
    Memoizing used = new Memoizing();
    assertThat(used.hashCode()).isNotZero();
    assertThat(CacheKeys.of(used)).isEqualTo(CacheKeys.of(new Memoizing()));
  }

  @Test
  void aKeyWhoseIdentityIsUnknownIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CacheKeys.of(new Other(new AtomicLong())))
        .withMessageContainingAll("AtomicLong", "no equals", "@Cacheable(key");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CacheKeys.of(new Entity(0, "unsaved")))
        .withMessageContaining("does not equal a copy");
    Object[] cycle = new Object[1];
    cycle[0] = new Other(cycle);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CacheKeys.of(cycle))
        .withMessageContaining("cycle");
  }
}
