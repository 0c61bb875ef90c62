package io.kringle.node.spi.json;

import static io.kringle.node.spi.json.Json.bytes;
import static io.kringle.node.spi.json.Json.update;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.kringle.TypeToken;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** An element keeps its unknown fields, wherever it moves, for as long as it is unchanged. */
final class ListElementsTest {
  record Line(int sku) {}

  private static final PayloadType<List<Line>> LINES =
      PayloadTypes.DEFAULT.of(new TypeToken<List<Line>>() {});

  private static String changeTo(String stored, Integer... skus) {
    return update(LINES, stored, old -> Stream.of(skus).map(Line::new).toList());
  }

  @Test
  void unchangedElementsKeepTheirFieldsAndChangedOnesHaveNone() {
    assertThat(changeTo("[{'sku':1,'x':1},{'sku':2,'x':2},{'sku':3,'x':3}]", 3, 4, 1))
        .isEqualTo("[{'sku':3,'x':3},{'sku':4},{'sku':1,'x':1}]");
  }

  @Test
  void equalElementsKeepTheirFieldsInOrderUnlessOneOfThemIsRemoved() {
    String twins = "[{'sku':1,'x':1},{'sku':1,'x':2}]";

    assertThat(changeTo(twins, 2, 1, 1, 1))
        .isEqualTo("[{'sku':2},{'sku':1,'x':1},{'sku':1,'x':2},{'sku':1}]");
    assertThat(changeTo(twins, 1)).isEqualTo("[{'sku':1}]");
    assertThat(changeTo(twins.replace('2', '1'), 1)).isEqualTo("[{'sku':1,'x':1}]");
  }

  @Test
  void anElementThatIsEditedToEqualAnotherDoesNotTakeItsFields() {
    assertThat(changeTo("[{'sku':1,'x':1},{'sku':2,'x':2}]", 2, 2))
        .isEqualTo("[{'sku':2},{'sku':2,'x':2}]");
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Part {
    public int sku;
  }

  @Test
  void aGeneratedIdDoesNotMakeAnElementCountAsChanged() {
    PayloadType<List<Part>> type = PayloadTypes.DEFAULT.of(new TypeToken<List<Part>>() {});

    assertThat(
            update(
                type,
                "[{'@id':1,'sku':1,'x':1},{'@id':2,'sku':2,'x':2}]",
                old -> old.subList(1, 2)))
        .isEqualTo("[{'@id':1,'sku':2,'x':2}]");
  }

  record Sorted(List<Line> lines) {
    Sorted {
      lines = lines.stream().sorted(Comparator.comparingInt(Line::sku)).toList();
    }
  }

  record NewLine(int sku, Integer tag) {}

  record NewOrder(List<NewLine> lines) {}

  /** The stored order, number format and spacing differ from what the class writes. */
  @Property(tries = 300)
  void neverMovesAFieldToAnotherElement(
      @ForAll @Size(max = 8) List<@IntRange(max = 5) Integer> before,
      @ForAll @Size(max = 8) List<@IntRange(max = 5) Integer> after) {
    List<String> stored = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      stored.add("{'tag': " + i + ", 'sku': " + before.get(i) + (i % 3 == 0 ? ".0}" : "}"));
    }
    Sorted next = new Sorted(after.stream().map(Line::new).toList());

    String merged = update(Sorted.class, "{'lines': " + stored + "}", old -> next);

    List<NewLine> lines = PayloadTypes.DEFAULT.of(NewOrder.class).read(bytes(merged)).lines();
    List<Integer> tags = lines.stream().map(NewLine::tag).filter(tag -> tag != null).toList();
    assertThat(PayloadTypes.DEFAULT.of(Sorted.class).read(bytes(merged))).isEqualTo(next);
    assertThat(lines).allMatch(line -> line.tag() == null || before.get(line.tag()) == line.sku());
    for (int tag = 0; tag < before.size(); tag++) {
      int sku = before.get(tag);
      boolean isKept = Collections.frequency(after, sku) >= Collections.frequency(before, sku);
      assertThat(Collections.frequency(tags, tag)).isEqualTo(isKept ? 1 : 0);
    }
  }

  record Ticket(int id) {
    private static final AtomicLong CLOCK = new AtomicLong();

    public long getAge() {
      return CLOCK.incrementAndGet();
    }
  }

  @Test
  void aComputedFieldDoesNotMakeAnElementCountAsChanged() {
    PayloadType<List<Ticket>> type = PayloadTypes.DEFAULT.of(new TypeToken<List<Ticket>>() {});

    assertThat(update(type, "[{'id':1,'age':0,'x':1},{'id':2,'x':2}]", old -> old.subList(1, 2)))
        .matches("\\[\\{'id':2,'age':\\d+,'x':2}]");
  }
}
