package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.replication.backup.BackupMessage;
import io.kringle.replication.backup.SetAsideReplica;
import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies a log of three entries from a disk on which a single read fails. */
final class SalvageTest {
  private static final long ARC = 1;
  private static final int ENTRIES = 3;

  private final Codec codec = Cluster.codec();
  private final ArcStorage target = new Disk().open(new ManualWorld());
  private final Bytes entry = Bytes.of(codec.encode(page(1)));

  private static BackupMessage.Content page(long time) {
    return new BackupMessage.Content(time, 0, 0, 0, List.of());
  }

  private final class FlakyDisk implements StorageReader {
    private int readsToFailure;

    FlakyDisk(int failingRead) {
      readsToFailure = failingRead;
    }

    @Override
    public List<LogEntry> log(long arc, long first, long last, int maxBytes) {
      if (--readsToFailure == 0) {
        throw new UncheckedIOException(new IOException("Input/output error"));
      }
      return first <= ENTRIES ? List.of(new LogEntry(first, entry)) : List.of();
    }

    @Override
    public Optional<Bytes> record(Id id, String key) {
      return Optional.empty();
    }

    @Override
    public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
      return List.of();
    }

    @Override
    public void index(String prefix, String from, IndexVisitor visitor) {}

    @Override
    public void index(KeyRange range, IndexVisitor visitor) {}

    @Override
    public long count(Arc arc) {
      return 0;
    }
  }

  private boolean copy(Message meta, int failingRead) {
    Salvage salvage =
        new Salvage(
            new FlakyDisk(failingRead),
            codec,
            changes -> {
              ArcStorage.Batch batch = target.batch();
              changes.accept(batch);
              target.commit(batch, result -> {});
            });
    return salvage.copy(List.of(new ArcStorage.Meta(ARC, Bytes.of(codec.encode(meta)))), () -> 0);
  }

  private List<LogEntry> copiedLog() {
    return target.log(ARC, 1, ENTRIES, Integer.MAX_VALUE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void keepsTheWholeLogOrReportsItsLoss(int failingRead) {
    Peer voter = new Peer(Id.ZERO, new Endpoint("10.0.0.1", 7400), 1);
    ArcMeta meta =
        ArcMeta.startingAt(Configuration.first(Arc.CIRCLE, voter), 3, 0, ArcMarks.NONE, 0);

    boolean hasAllLogs = copy(meta, failingRead);

    assertThat(copiedLog()).hasSize(hasAllLogs ? ENTRIES : 0);
    assertThat(hasAllLogs).isEqualTo(failingRead > ENTRIES + 1);
  }

  @Test
  void keepsTheReadablePagesOfAReplicaThatWasSetAside() {
    SetAsideReplica kept =
        new SetAsideReplica(Arc.CIRCLE, page(0), ENTRIES, Optional.empty(), true, false, 0);

    assertThat(copy(kept, 2)).isTrue();

    assertThat(copiedLog())
        .map(each -> codec.decode(each.entry().array()))
        .containsExactly(page(1), page(0), page(1));
    assertThat(target.metas())
        .filteredOn(each -> each.arc() == ARC)
        .map(each -> codec.decode(each.meta().array()))
        .containsExactly(kept.withGaps());
  }
}
