package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.backup.BackupMessage;
import io.kringle.replication.backup.CutMessage;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.RepairMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.service.collections.CollectionMessage;
import io.kringle.replication.transactions.TransactionMessage;
import io.kringle.replication.watches.HintMessage;
import io.kringle.replication.watches.WatchMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whatever may be sent or stored has a number within this layer's range. */
final class MessagesTest {
  private static final List<Class<?>> BETWEEN_MEMBERS =
      List.of(
          DiskMessage.class,
          ElectionMessage.class,
          LogMessage.class,
          MemberMessage.class,
          RecoveryMessage.class,
          RepairMessage.class,
          SnapshotMessage.class);

  private static final List<Class<?>> OF_CLIENTS =
      List.of(
          ClientMessage.class,
          BackupMessage.class,
          CutMessage.class,
          DataReply.class,
          TransactionMessage.class,
          LedgerMessage.class,
          RecordMessage.class,
          CollectionMessage.class,
          HintMessage.class,
          WatchMessage.class);

  private static final Map<Class<?>, Object> PLAIN =
      Map.of(
          long.class,
          0L,
          int.class,
          0,
          boolean.class,
          false,
          List.class,
          List.of(),
          Id.class,
          Id.ZERO,
          Arc.class,
          Arc.CIRCLE,
          ArcMarks.class,
          ArcMarks.NONE,
          Optional.class,
          Optional.empty(),
          RecoveryFence.class,
          new RecoveryFence(0, Id.ZERO, Id.ZERO, 0, List.of(), 0, 0, 0, List.of()),
          Peer.class,
          new Peer(Id.ZERO, new Endpoint("10.0.0.9", 9), 9));

  private static List<Class<?>> leaves(Class<?> type) {
    List<Class<?>> leaves = new ArrayList<>();
    if (type.isRecord()) {
      leaves.add(type);
    } else {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        leaves.addAll(leaves(permitted));
      }
    }
    return leaves;
  }

  @Test
  void everyMessageAndEntryIsRegistered() {
    Schema schema = new Schema();
    ReplicationWireNumbers.register(schema);
    for (Class<?> root : List.of(Entry.class, WriteOutcome.class, WriteCondition.class)) {
      assertThat(schema.types().values()).containsAll(cast(leaves(root)));
    }
    Stream.of(BETWEEN_MEMBERS, OF_CLIENTS)
        .flatMap(List::stream)
        .flatMap(subject -> Stream.of(subject.getDeclaredClasses()))
        .filter(Class::isRecord)
        .forEach(
            type -> assertThat(schema.types().values()).contains(type.asSubclass(Record.class)));
    assertThat(schema.types().keySet())
        .allMatch(n ->
            n >= 100 && n < 200
                || n >= 300 && n < 350
                || n >= 459 && n <= 463
                || n >= 500 && n < 598
                || n >= 921 && n <= 923);
  }

  @Test
  void groupAcceptsEveryMessageTypeAndIgnoresOutdatedOnes() {
    Cluster cluster = new Cluster(1);
    cluster.grow(1);
    cluster.run(Duration.ofSeconds(1));
    Replication replication = cluster.node(0).replication;
    RaftGroup group = replication.groups.all().iterator().next();
    Peer stranger = new Peer(Id.ofKey("stranger"), new Endpoint("10.0.0.9", 9), 9);
    for (Class<?> subject : BETWEEN_MEMBERS) {
      for (Class<?> type : leaves(subject)) {
        ReplicationMessage message = outdated(type, group);
        assertThatCode(() -> replication.received(stranger, message)).doesNotThrowAnyException();
      }
    }
    assertThat(group.replica.isLeader()).as("leads, for all that is outdated").isTrue();
  }

  @Test
  void ignoresAppendWithUndecodableEntries() {
    Cluster cluster = new Cluster(2);
    cluster.grow(1);
    cluster.run(Duration.ofSeconds(1));
    RaftGroup group = cluster.node(0).groups().iterator().next();
    long term = group.replica.term();
    Bytes noEntry =
        Bytes.of(
            group.replica.node.codec.encode(
                new ElectionMessage.Ping(group.replica.arc, group.replica.generation(), term)));
    Bytes good = Bytes.of(group.replica.node.codec.encode(new Entry.Noop(term + 1)));
    LogMessage.Append append =
        new LogMessage.Append(
            group.replica.arc,
            group.replica.generation(),
            term + 1,
            group.replica.log.last(),
            group.replica.log.lastTerm(),
            List.of(good, noEntry),
            0,
            0,
            0,
            0,
            Optional.empty(),
            0);
    long last = group.replica.log.last();
    Peer stranger = new Peer(Id.ofKey("stranger"), new Endpoint("10.0.0.9", 9), 9);

    assertThatCode(() -> group.inbox.received(stranger, append)).doesNotThrowAnyException();

    assertThat(group.replica.log.last()).isEqualTo(last);
    assertThat(group.replica.isLeader()).isTrue();
  }

  /** A message about this group, of a term and a generation that are long over. */
  private static ReplicationMessage outdated(Class<?> type, RaftGroup group) {
    List<Object> values = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      Class<?> field = component.getType();
      if (component.getName().equals("arc")) {
        values.add(group.replica.arc);
      } else if (field.isEnum()) {
        values.add(field.getEnumConstants()[0]);
      } else {
        values.add(PLAIN.getOrDefault(field, group.replica.configuration()));
      }
    }
    try {
      Class<?>[] types =
          Stream.of(type.getRecordComponents())
              .map(RecordComponent::getType)
              .toArray(Class<?>[]::new);
      Constructor<?> constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return (ReplicationMessage) constructor.newInstance(values.toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("unchecked")
  private static List<Class<? extends Record>> cast(List<Class<?>> types) {
    return (List<Class<? extends Record>>) (List<?>) types;
  }
}
