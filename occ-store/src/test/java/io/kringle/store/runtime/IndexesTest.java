package io.kringle.store.runtime;

import static io.kringle.IndexField.bool;
import static io.kringle.IndexField.number;
import static io.kringle.IndexField.text;
import static io.kringle.IndexField.time;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.MapEntry;
import io.kringle.MapPage;
import io.kringle.MismatchPage.Mismatch;
import io.kringle.StoreWrite;
import io.kringle.testing.SimulatedRing;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Secondary indexes through the Java API. */
final class IndexesTest {
  private static final IndexQuery ALL = IndexQuery.on("i");

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final KringleStore store = ring.node(0).store();
  private final KringleMap<byte[]> orders = store.map("orders", byte[].class);

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private void put(String key, String json) {
    store.put("orders/" + key, json.replace('\'', '"')).await();
  }

  /** Stores the values in the field {@code v}, under the keys 0, 1, 2 and so on. */
  private void putValues(String... values) {
    IntStream.range(0, values.length).forEach(i -> put("" + i, "{'v':" + values[i] + "}"));
  }

  private List<String> keys(IndexQuery query) {
    List<String> keys = new ArrayList<>();
    Optional<String> after = Optional.empty();
    do {
      MapPage<byte[]> page = orders.query(query.after(after)).await();
      assertThat(page.entries()).hasSizeLessThanOrEqualTo(query.limit());
      page.entries().stream().map(MapEntry::key).forEach(keys::add);
      after = page.next();
    } while (after.isPresent());
    assertThat(orders.count(query).await()).isEqualTo(keys.size());
    return keys;
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(String::valueOf).toList();
  }

  private void assertOrdered(int count) {
    assertThat(keys(ALL.limit(3))).isEqualTo(numbers(0, count));
    assertThat(keys(ALL.descending().limit(2))).isEqualTo(numbers(0, count).reversed());
  }

  private static void assertFails(Kind kind, String text, KringleFuture<?> call) {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(call::await)
        .withMessageContaining(text)
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }

  @Test
  void ordersNumbersExactly() {
    putValues(
        "-1e30",
        "-12",
        "-1.5",
        "-1",
        "-0.001",
        "-0",
        "1e-9",
        "0.1",
        "2",
        "10",
        "9007199254740992",
        "9007199254740993",
        "1E400");
    assertThat(orders.index("i", number("v")).await()).isTrue();

    assertOrdered(13);
    assertThat(keys(ALL.equalTo(new BigDecimal("10.00")))).containsExactly("9");
    assertThat(keys(ALL.greaterThan(-1.5).atMost(2))).isEqualTo(numbers(3, 9));
    assertThat(keys(ALL.atLeast(-1).lessThan(9007199254740993L))).isEqualTo(numbers(3, 11));
    assertThat(keys(ALL.atLeast(3).atMost(2))).isEmpty();
  }

  @Test
  void ordersTextByCodePoints() {
    orders.index("i", text("v")).await();
    putValues("''", "'a'", "'a\\u0000'", "'a\\u0001'", "'a b'", "'ab'", "'\\ufffd'", "'😀'");

    assertOrdered(8);
    assertThat(keys(ALL.equalTo("a"))).containsExactly("1");
    assertThat(keys(ALL.greaterThan("a").lessThan("ab"))).isEqualTo(numbers(2, 5));
  }

  @Test
  void ordersTimesWhateverTheirZoneAndPrecision() {
    orders.index("i", time("v")).await();
    putValues(
        "'1969-12-31T23:59:59.5Z'",
        "'2027-01-05'",
        "'2027-01-05T13:00+02:00'",
        "'2027-01-05T11:30:00'",
        "'2027-01-05T12:00:00Z'",
        "'2027-01-05T12:00:00.000000001Z'",
        "'2027-01-05T13:00:00.5+01:00[Europe/Oslo]'",
        "'2027-01-05T07:00:00-0530'");

    assertOrdered(8);
    assertThat(keys(ALL.atLeast(Instant.parse("2027-01-05T12:00:00Z")))).isEqualTo(numbers(4, 8));
    assertThat(keys(ALL.equalTo("2027-01-05T11:00:00Z"))).containsExactly("2");
  }

  @Test
  void findsEachRecordOnceThroughNestedFieldsAndLists() {
    orders.index("i", bool("open"), text("lines.sku")).await();
    put("a", "{'lines':[{'sku':'tea'},{'sku':['milk','tea']},{}],'open':true}");
    put("b", "{'open':false,'open':true,'lines':{'sku':'rum','lines':{'sku':'no'}}}");
    put("c", "{'open':false,'lines':[{'sku':'tea'}]}");
    put("d", "{'open':true,'lines':[],'lines.sku':'tea'}");
    put("e", "{'open':null,'lines':[{'sku':'tea'}]}");

    assertThat(keys(ALL.equalTo(true, "tea"))).containsExactly("a");
    assertThat(keys(ALL.equalTo(true).limit(1))).containsExactly("a", "b");
    assertThat(keys(ALL.descending().limit(1))).containsExactly("a", "b", "c");
    assertThat(orders.indexes().await()).map(IndexStatus::mismatches).containsExactly(0L);
  }

  @Test
  void fieldsOfOneListComeFromTheSameElementAndThoseOfTwoAreCombined() {
    orders.index("i", text("lines.sku"), text("tags"), number("lines.count")).await();
    put("a", "{'tags':['x','y'],'lines':[{'sku':'tea','count':1},{'count':50,'sku':'milk'}]}");
    put("b", "{'tags':'x','lines':[{'sku':'tea'},{'count':50}],'long':" + "9".repeat(5_000) + "}");
    List<String> lines =
        numbers(0, 64).stream().map(i -> "{'sku':'s" + i + "','count':" + i + "}").toList();
    put("c", "{'tags':'x','lines':" + lines + "}");

    assertThat(keys(ALL.equalTo("tea", "x").atLeast(10))).isEmpty();
    assertThat(keys(ALL.equalTo("tea", "y", 1))).containsExactly("a");
    assertThat(keys(ALL.equalTo("milk", "x", 50))).containsExactly("a");
    assertThat(keys(ALL.equalTo("s63", "x", 63))).containsExactly("c");
    assertThat(orders.indexes().await()).map(IndexStatus::mismatches).containsExactly(0L);
  }

  @Test
  void showsTheRecordsThatItCannotHold() {
    orders.index("i", number("v")).await();
    putValues(
        "1", "'1'", "[".repeat(5_000) + "]".repeat(5_000), numbers(0, 65).toString(), "{}", "1}x");
    store.put("orders/6", new byte[] {-1, 0, 1}).await();

    assertThat(keys(ALL)).containsExactly("0");
    assertThat(orders.indexes().await()).map(IndexStatus::mismatches).containsExactly(6L);
    assertThat(orders.mismatches("i", Optional.empty()).await().mismatches())
        .hasSize(6)
        .contains(
            new Mismatch("1", "v is not a number"),
            new Mismatch("3", "its lists would make more than 64 entries"));

    putValues("1", "2");
    assertThat(orders.indexes().await()).map(IndexStatus::mismatches).containsExactly(5L);
  }

  @Test
  void followsEveryKindOfWrite() {
    orders.index("i", number("v")).await();
    putValues("0", "1", "2", "3", "4", "5");
    store.put("orders/0", "{\"v\":0}", Duration.ofSeconds(5)).await();
    put("1", "{'v':9,'large':'" + "x".repeat(100_000) + "'}");
    store.delete("orders/2").await();
    store.writeAll(List.of(StoreWrite.put("orders/x3", "{\"v\":3.5}".getBytes(UTF_8)))).await();
    store
        .transact(tx -> {
          tx.put("orders/3", "{\"v\":8}");
          tx.delete("orders/4");
          tx.put("orders/6", "{\"v\":-1}");
        })
        .await();
    assertThat(keys(ALL)).containsExactly("6", "0", "x3", "5", "3", "1");

    ring.run(Duration.ofSeconds(5));
    store.deleteByPrefix("orders/x").await();
    assertThat(keys(ALL)).containsExactly("6", "5", "3", "1");
  }

  private void load(int count) {
    for (int first = 0; first < count; first += 1_000) {
      store
          .writeAll(
              IntStream.range(first, first + 1_000)
                  .mapToObj(
                      i -> StoreWrite.put("orders/" + i, ("{\"v\":" + i + "}").getBytes(UTF_8)))
                  .toList())
          .await();
    }
  }

  @Test
  void reportsItsProgressAndSurvivesAFailoverAndNewNodes() {
    load(4_000);
    // On such slow disks, each merge of a new ring's arcs would take seconds.
    ring.run(Duration.ofSeconds(30));
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(400)));
    assertThat(orders.index("i", number("v")).await()).isFalse();
    assertThat(findings(0, 1, 2)).contains("[index-building]");
    assertFails(Kind.UNAVAILABLE, "records so far", orders.query(ALL));
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(1)));

    ring.crash(1);
    ring.add();
    ring.add();
    ring.run(Duration.ofMinutes(1));

    assertThat(keys(ALL.limit(1_000))).isEqualTo(numbers(0, 4_000));
    assertThat(findings(0, 2, 3, 4)).doesNotContain("[index-building]");
  }

  private String findings(int... nodes) {
    return IntStream.of(nodes)
        .mapToObj(node -> ring.node(node).health().await())
        .toList()
        .toString();
  }

  @Test
  void indexesOfOneMapShareTheirPassAndMissNoRecord() {
    load(20_000);
    KringleFuture<Boolean> first = orders.index("i", number("v"));
    ring.run(Duration.ofMillis(700));
    orders.index("j", number("v")).await();
    first.await();
    while (!orders.indexes().await().getFirst().isComplete()) {
      ring.run(Duration.ofMillis(100));
    }

    assertThat(orders.indexes().await())
        .allMatch(IndexStatus::isComplete)
        .map(IndexStatus::examined)
        .containsOnly(20_000L);
    assertThat(orders.count(IndexQuery.on("j")).await()).isEqualTo(20_000);
  }

  @Test
  void droppedIndexIsGoneAndItsNameCanHaveOtherFields() {
    putValues("2", "1");
    orders.index("i", number("v")).await();
    assertThat(orders.index("i", number("v")).await()).isTrue();
    assertFails(Kind.INVALID, "exists with the fields [v:number]", orders.index("i", text("v")));
    Optional<String> cursor = orders.query(ALL.limit(1)).await().next();

    assertThat(orders.dropIndex("i").await()).isTrue();
    assertThat(orders.dropIndex("i").await()).isFalse();
    assertFails(Kind.NOT_FOUND, "has no index 'i'", orders.query(ALL));

    orders.index("i", text("v")).await();
    assertThat(keys(ALL)).isEmpty();
    assertFails(Kind.INVALID, "cursor", orders.query(ALL.after(cursor)));
  }

  @Test
  void namesWhatIsWrongWithAQuery() {
    putValues("1", "2", "3");
    orders.index("i", number("v")).await();
    Optional<String> cursor = orders.query(ALL.limit(1)).await().next();

    assertFails(
        Kind.INVALID, "must be a number, but is the text '1'", orders.query(ALL.equalTo("1")));
    assertFails(Kind.INVALID, "must be a number", orders.count(ALL.atLeast(Double.NaN)));
    assertFails(Kind.INVALID, "more fields", orders.query(ALL.equalTo(1).atLeast(1)));
    assertFails(Kind.INVALID, "limit", orders.query(ALL.limit(0)));
    assertFails(Kind.INVALID, "cursor", orders.query(ALL.descending().after(cursor)));
    assertFails(Kind.INVALID, "cursor", orders.query(ALL.equalTo(3).after(cursor)));
    assertFails(Kind.INVALID, "cursor", orders.query(ALL.after(Optional.of("orders/1"))));
    assertFails(Kind.INVALID, "the name of an index", orders.index("a/b", number("v")));
    assertFails(Kind.INVALID, "only names and dots", orders.index("j", number("lines[0].v")));
    IntStream.range(1, 8).forEach(i -> orders.index("i" + i, number("v")).await());
    assertFails(Kind.INVALID, "already has 8 indexes", orders.index("more", number("v")));
  }
}
