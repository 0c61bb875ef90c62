package io.kringle.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import io.kringle.node.spi.json.DefaultMapper;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CacheValuesTest {
  private final CacheValues values =
      new CacheValues(
          DefaultMapper.INSTANCE,
          new AllowedTypes(List.of("io.kringle.spring.cache"), Stream::empty, null),
          value -> true);

  record Line(BigDecimal price, Optional<Instant> due) {}

  record Invoice(List<Line> lines) {}

  record Page<T>(List<T> content) {}

  @Test
  void valuesReadBackEqual() throws IOException {
    Line line = new Line(new BigDecimal("1.50"), Optional.of(Instant.ofEpochSecond(1, 2)));
    for (Object value :
        Arrays.asList(
            null,
            "list",
            1L,
            1.5f,
            'c',
            DayOfWeek.MONDAY,
            ZoneId.of("Europe/Berlin"),
            new UUID(1, 2),
            new byte[] {1},
            new Line[] {line},
            new Invoice(List.of(line)),
            Optional.empty(),
            Arrays.asList(line, null, Optional.of(1), List.of()),
            Map.of(line, Set.of(1L, 1), 2, Map.of()))) {
      assertThat(values.read(values.write(value))).isEqualTo(value);
    }
  }

  @Test
  void valuesThatCouldNotBeReadBackAreRejected() {
    assertThatThrownBy(() -> values.write(List.of(new File("/"))))
        .hasMessageContainingAll("java.io.File", "kringle.cache.allowed-packages");
    assertThatThrownBy(() -> values.write(new Page<>(List.of(1))))
        .hasMessageContaining("the type of its contents");
  }

  /** Like an entity, it is equal to any other with the same id. */
  static final class User {
    public int id;
    @JsonIgnore String role;
    transient String label;

    @Override
    public boolean equals(Object other) {
      return other instanceof User user && id == user.id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  record Untyped(Object content) {}

  static final class Rows extends ArrayList<String> {
    private static final long serialVersionUID = 1;
    public int total;
  }

  @Test
  void valuesThatWouldReadBackDifferentlyAreRejected() {
    User user = new User();
    user.role = "admin";
    assertThatThrownBy(() -> values.write(Map.of(1, Set.of(user))))
        .hasMessageContaining("User.role");
    assertThatThrownBy(() -> values.write(new Untyped(1L))).hasMessageContaining("Untyped.content");
    assertThatThrownBy(() -> values.write(new Rows())).hasMessageContaining("would not read back");
  }

  /** Has no {@code equals}. */
  static final class Tree {
    public int size;
    @JsonManagedReference public Set<Tree> children = new HashSet<>();
    @JsonBackReference public Tree parent;
  }

  @Test
  void cyclesTransientFieldsAndClassesWithoutEqualsAreAccepted() throws IOException {
    Tree root = new Tree();
    for (int i = 0; i < 5; i++) {
      Tree child = new Tree();
      child.size = i;
      child.parent = root;
      root.children.add(child);
    }
    assertThat(((Tree) values.read(values.write(root))).children).hasSize(5);
    User user = new User();
    user.label = "computed";
    assertThat(values.read(values.write(user))).isEqualTo(user);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java.io.File",
        "java.lang.Class",
        "java.net.URL[]",
        "[Ljava.net.URL;",
        "io.kringle.spring.cachedGadget.Gadget",
        "java.lang.String.x"
      })
  void otherClassesAreRejectedBeforeTheyAreLoaded(String type) {
    assertThatThrownBy(() -> values.read(("[\"list\",[\"" + type + "\",\"x\"]]").getBytes(UTF_8)))
        .hasMessageContaining("is not allowed");
  }

  @Test
  void malformedEntriesFailWithAnIoException() {
    for (String json :
        List.of(
            "",
            "1",
            "[]",
            "[\"list\"",
            "[\"map\",null]",
            "[\"java.lang.Long\"]",
            "[\"java.lang.Long\",1,2]",
            "[\"io.kringle.spring.cache.Gone\",{}]",
            "[\"int" + "[]".repeat(20_000) + "\",[]]",
            "[\"list\",".repeat(100_000))) {
      assertThatThrownBy(() -> values.read(json.getBytes(UTF_8))).isInstanceOf(IOException.class);
    }
  }
}
