package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.LedgerName;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.ledgers.LedgerLeader;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.records.RecordLeader;
import io.kringle.replication.records.RecordMessage;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that nobody can carry out are refused before they are logged. */
final class InvalidWriteTest {
  private static final OpId OP = new OpId(1, 1);

  private final Cluster cluster = new Cluster(8);

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
  }

  private static Write living(Duration bootId) {
    return new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("v")), Optional.of(bootId));
  }

  private RaftGroup leader() {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey("k")))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MAX_VALUE, 0, -1, Long.MIN_VALUE})
  void writeRequestRejectsInvalidTimeToLive(long seconds) {
    Write write = living(Duration.ofSeconds(seconds));

    assertThatThrownBy(() -> new RecordMessage.WriteRequest(OP, write, 0, 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a time to live");
  }

  @Test
  void writeRequestRejectsCompletionWatermarkBeyondItsOwnId() {
    Write write = new Write("k", WriteCondition.NONE, Optional.empty());

    assertThatThrownBy(() -> new RecordMessage.WriteRequest(OP, write, 0, OP.counter() + 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("operations have ended");
  }

  @Test
  void decodingRejectsReadOfReservedKey() {
    KryoCodec codec = Cluster.codec();
    byte[] bytes = codec.encode(new RecordMessage.Read("a key that will be a reserved one"));
    byte[] reserved = "\uDBFF\uDFFF".getBytes(java.nio.charset.StandardCharsets.UTF_8);
    System.arraycopy(reserved, 0, bytes, bytes.length - 34, reserved.length);

    assertThatThrownBy(() -> codec.decode(bytes)).isInstanceOf(MalformedMessageException.class);
  }

  @Test
  void leaderDoesNotLogEntryTooLargeToReplicate() {
    RaftGroup leader = leader();
    long last = leader.replica.log.last();
    Bytes large = Bytes.of(new byte[ReplicationConfig.MAX_RECORD_BYTES + 1]);
    Write write = new Write("k", WriteCondition.NONE, Optional.of(large));
    List<ClientMessage.Reply> replies = new java.util.ArrayList<>();

    ArcLeader service = leader.leader().orElseThrow();
    service
        .duty(RecordLeader.class)
        .write(
            Id.ofKey(write.key()), new RecordMessage.WriteRequest(OP, write, 0, 0), replies::add);
    service
        .duty(LedgerLeader.class)
        .add(
            new LedgerMessage.Add(
                LedgerName.of("k"), List.of(OP), List.of(large), 0, FairShare.ANONYMOUS),
            Optional.empty(),
            replies::add);

    assertThat(replies).hasSize(2).allMatch(ClientMessage.NotLeader.class::isInstance);
    assertThat(leader.replica.log.last()).isEqualTo(last);
  }
}
