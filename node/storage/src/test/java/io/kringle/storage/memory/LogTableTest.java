package io.kringle.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Span;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Pages of logs have the rows that a tree would have, whatever is done to them. */
final class LogTableTest {
  /** Something that is done to both. */
  interface Step {
    void apply(MemoryTable table);
  }

  private static Arbitrary<Long> arcs() {
    return Arbitraries.of(0L, 1L, Long.MAX_VALUE, -1L);
  }

  /** On several pages, and at the end of a log. */
  private static Arbitrary<Long> indexes() {
    return Arbitraries.oneOf(
        Arbitraries.longs().between(0, 600),
        Arbitraries.longs().between(Long.MAX_VALUE - 3, Long.MAX_VALUE));
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    Arbitrary<Step> put =
        Combinators.combine(arcs(), indexes(), Arbitraries.bytes())
            .as((arc, index, value) ->
                table -> table.put(Keys.log(arc, index), Bytes.of(new byte[] {value})));
    Arbitrary<Step> remove =
        Combinators.combine(arcs(), indexes())
            .as((arc, index) -> table -> table.remove(Keys.log(arc, index)));
    Arbitrary<Step> removeSpan =
        Combinators.combine(arcs(), indexes(), indexes())
            .as((arc, a, b) ->
                table -> table.remove(Keys.logs(arc, Math.min(a, b), Math.max(a, b))));
    return Arbitraries.frequencyOf(Tuple.of(12, put), Tuple.of(3, remove), Tuple.of(1, removeSpan))
        .list()
        .ofMaxSize(200);
  }

  private static List<List<Object>> rows(MemoryTable table, Span span, int max) {
    List<List<Object>> rows = new ArrayList<>();
    table.visit(
        span,
        row -> {
          rows.add(List.of(row.key(), row.value()));
          return rows.size() < max;
        });
    return rows;
  }

  private static List<Bytes> keys(MemoryTable table) {
    List<Bytes> keys = new ArrayList<>();
    table.visit(
        new Span(Keys.log(0, 0), Keys.logs(-1, 0, Long.MAX_VALUE).to()),
        row -> keys.add(row.key()));
    return keys;
  }

  @Property
  void behavesLikeSortedMapTable(
      @ForAll("steps") List<Step> steps, @ForAll("steps") List<Step> later) {
    MemoryTable logs = new LogTable();
    MemoryTable tree = new TreeTable();
    steps.forEach(step -> step.apply(logs));
    steps.forEach(step -> step.apply(tree));
    MemoryTable copy = logs.copy();
    later.forEach(step -> step.apply(logs));

    assertThat(keys(copy)).isEqualTo(keys(tree));
    for (Bytes key : keys(tree)) {
      assertThat(copy.get(key)).isEqualTo(tree.get(key));
    }
    for (long arc : new long[] {0, 1, Long.MAX_VALUE, -1}) {
      Span some = Keys.logs(arc, 100, 400);
      assertThat(rows(copy, some, 50)).isEqualTo(rows(tree, some, 50));
      Span all = Keys.logs(arc, 0, Long.MAX_VALUE);
      assertThat(rows(copy, all, 1_000)).isEqualTo(rows(tree, all, 1_000));
    }
    assertThat(copy.get(Keys.log(7, 7))).isEmpty();
  }
}
