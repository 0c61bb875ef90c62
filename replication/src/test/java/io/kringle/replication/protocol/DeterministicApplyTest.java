package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.replication.ledgers.LedgerMachine;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.ArcClock;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.records.RecordMachine;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Whatever a log holds, applying it has a result, and the same one at each replica. */
final class DeterministicApplyTest {
  private static final List<Long> BORDERS =
      List.of(
          Long.MIN_VALUE,
          Long.MIN_VALUE + 1,
          -1L,
          0L,
          1L,
          2L,
          3L,
          (1L << 32) - 1,
          1L << 53,
          Long.MAX_VALUE / 1_000,
          Long.MAX_VALUE - 1,
          Long.MAX_VALUE);

  private static final List<String> KEYS =
      List.of(
          "k",
          "another",
          "",
          "\uDBFF\uDFFF",
          StorageKeys.ofLedger(Id.ofKey("k")),
          "\uD800 alone",
          "x".repeat(2_000));

  private static final Peer SELF = new Peer(Id.ofKey("self"), new Endpoint("10.0.0.1", 1), 1);

  private final Codec codec = Cluster.codec();

  /** One replica's records, and what applies entries to them. */
  private final class Replica {
    private final List<ArcStorage> storage = new ArrayList<>();
    private final List<ArcClock> clocks = new ArrayList<>();
    private final AppliedState state;

    Replica() {
      Simulation simulation = new Simulation(1, message -> message);
      simulation.start(
          SELF,
          world -> {
            storage.add(new Disk().open(world));
            clocks.add(new ArcClock(world, 0));
            return new Deaf();
          });
      state =
          new AppliedState(
              storage.get(0),
              codec,
              ArcMarks.NONE,
              List.of(applied -> new RecordMachine(applied, List.of()), LedgerMachine::new));
    }

    String apply(long index, Entry entry, Configuration configuration) {
      Effects effects = new Effects(bytes -> {});
      assertThat(state.apply(index, entry, configuration.arc(), effects)).isTrue();
      clocks.get(0).advanceTo(entry.time());
      clocks.get(0).applied(entry.time());
      ArcStorage.Batch batch = storage.get(0).batch();
      state.drain(batch, configuration.arc(), effects);
      storage.get(0).commit(batch, committed -> {});
      return effects.outcomes() + " " + state.marks() + " " + clocks.get(0).checkpoint();
    }

    List<ArcStorage.StoredRecord> records() {
      return storage.get(0).scan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE);
    }
  }

  @Property(tries = 500)
  void applyingRandomEntriesIsDeterministic(@ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Configuration configuration =
        Configuration.first(
            random.nextInt(4) == 0 ? new Arc(Id.ofKey("k"), Id.ofKey("k").next()) : Arc.CIRCLE,
            SELF);
    Replica one = new Replica();
    Replica other = new Replica();

    for (long index = 1; index <= 40; index++) {
      byte[] logged = codec.encode(entry(random));
      Entry entry = (Entry) codec.decode(logged);
      assertThat(one.apply(index, entry, configuration))
          .as("%s", entry)
          .isEqualTo(other.apply(index, (Entry) codec.decode(logged), configuration));
    }

    assertThat(one.records()).isEqualTo(other.records());
    assertThat(one.records())
        .allMatch(each -> RecordChecksum.open(codec, each.record()).isPresent());
  }

  private static Entry entry(SplittableRandom random) {
    LongSupplier number = () -> BORDERS.get(random.nextInt(BORDERS.size()));
    String key = KEYS.get(random.nextInt(KEYS.size()));
    Id ledger = Id.ofKey(KEYS.get(random.nextInt(2)));
    OpId op = new OpId(1, random.nextInt(1_000));
    Bytes value = Bytes.utf8("v".repeat(random.nextInt(20)));
    return switch (random.nextInt(7)) {
      case 0, 1 ->
          new Entry.Put(
              1,
              op,
              write(random, key, Optional.of(value), number),
              number.getAsLong(),
              random.nextInt(100));
      case 2 -> new Entry.Expire(1, key, number.getAsLong());
      case 3 ->
          new Entry.Collect(
              1, List.of(new Entry.Tombstone(key, number.getAsLong(), number.getAsLong())));
      case 4, 5 -> {
        int count = 1 + random.nextInt(5);
        yield new Entry.AddItems(
            1,
            ledger,
            Collections.nCopies(count, op),
            Collections.nCopies(count, value),
            number.getAsLong(),
            number.getAsLong(),
            (int) number.getAsLong());
      }
      default ->
          new Entry.KeepItems(
              1,
              ledger,
              random.nextBoolean()
                  ? Optional.empty()
                  : Optional.of(new Retention(1, Long.MAX_VALUE, Records.MAX_TTL)),
              number.getAsLong());
    };
  }

  private static Write write(
      SplittableRandom random, String key, Optional<Bytes> value, LongSupplier number) {
    WriteCondition condition =
        switch (random.nextInt(4)) {
          case 0 -> WriteCondition.ABSENT;
          case 1 -> WriteCondition.version(number.getAsLong());
          default -> WriteCondition.NONE;
        };
    Optional<Duration> timeToLive =
        random.nextInt(3) == 0
            ? Optional.empty()
            : Optional.of(Duration.ofSeconds(number.getAsLong(), random.nextInt(1_000_000_000)));
    if (random.nextInt(4) == 0) {
      return Write.increment(key, number.getAsLong(), timeToLive);
    }
    return new Write(key, condition, random.nextInt(5) == 0 ? Optional.empty() : value, timeToLive);
  }
}
