package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Names;
import io.kringle.WriteCondition;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.replication.Edit;
import io.kringle.replication.Transactions.TurnRequest;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Write;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.protocol.ReplicationWireNumbers;
import io.kringle.replication.transactions.TransactionMessage;
import io.kringle.replication.watches.WatchMessage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The requests for records that a client's token permits. */
final class RecordPermissionsTest {
  private static final Peer CLIENT = new Peer(Id.ZERO, Endpoint.ofClient(Id.ZERO), 1);
  private static final Grant READER = grant(Role.READ);
  private static final Grant WRITER = grant(Role.WRITE);
  private static final String TOKEN = Names.INTERNAL + "token";

  private static Grant grant(Role role, Role... more) {
    return new Grant(
        "id", "name", EnumSet.of(role, more), List.of("app/"), List.of(), Optional.empty());
  }

  private static boolean permits(Grant grant, Message request) {
    Schema schema = new Schema();
    ReplicationWireNumbers.register(schema);
    return schema
        .requirement(request)
        .orElseThrow()
        .check(new Requirement.Sender(CLIENT, grant, Optional.empty()))
        .isEmpty();
  }

  private static RecordMessage.WriteRequest write(String key, Optional<UpdateAttempt> update) {
    return new RecordMessage.WriteRequest(
        new OpId(1, 1), new Write(key, WriteCondition.NONE, Optional.empty()), 0, 0, update);
  }

  private static Message prepare(String primary, List<String> others) {
    Write write = Write.of("app/a", new Edit.Prepare(1, primary, others, false));
    return new RecordMessage.WriteRequest(new OpId(1, 1), write, 0, 0);
  }

  private static Message scan(String prefix, boolean keysOnly, boolean countOnly) {
    return new RecordMessage.ScanRequest(
        Id.ZERO, Id.ZERO, prefix, "", 1, keysOnly, countOnly, false);
  }

  private static List<Message> reads(String key) {
    return List.of(
        new RecordMessage.Read(key),
        new RecordMessage.ReadStale(key),
        new TransactionMessage.Observe(key, Optional.empty()),
        new TransactionMessage.Validate(key, 1, 1, 0),
        new RecordMessage.ReadAll(List.of("app/a", key)),
        scan(key, false, false),
        scan(key, true, true),
        new WatchMessage.WatchRequest(Id.ZERO, Id.ZERO, key, false, true, 0, 0, false, "", 0));
  }

  private static List<Message> writes(String key) {
    return List.of(
        write(key, Optional.empty()),
        prepare(key, List.of()),
        prepare("app/a", List.of(key)),
        new RecordMessage.WriteAll(
            List.of(write("app/a", Optional.empty()), write(key, Optional.empty()))));
  }

  @Test
  void readingNeedsTheRoleAndThePrefix() {
    assertThat(reads("app/b"))
        .allMatch(read -> permits(READER, read))
        .noneMatch(read -> permits(WRITER, read));
    assertThat(reads("other")).noneMatch(read -> permits(READER, read));
  }

  @Test
  void writingNeedsTheRoleAndThePrefix() {
    assertThat(writes("app/b"))
        .allMatch(write -> permits(WRITER, write))
        .noneMatch(write -> permits(READER, write));
    assertThat(writes("other")).noneMatch(write -> permits(WRITER, write));
  }

  @Test
  void aWriterMayListKeys() {
    assertThat(permits(WRITER, scan("app/", true, false))).isTrue();
    assertThat(permits(WRITER, scan("", true, false))).isFalse();
  }

  @Test
  void onlyAWriterClaimsToBeOverdue() {
    Message usual =
        new TransactionMessage.Observe("app/a", Optional.of(new TurnRequest(1, 0, 1, false)));
    Message overdue =
        new TransactionMessage.Observe("app/a", Optional.of(new TurnRequest(1, 0, 1, true)));
    assertThat(permits(READER, usual)).isTrue();
    assertThat(List.of(READER, WRITER)).noneMatch(grant -> permits(grant, overdue));
    assertThat(permits(grant(Role.READ, Role.WRITE), overdue)).isTrue();
  }

  @Test
  void anUpdateNeedsBothRoles() {
    Message update = write("app/a", Optional.of(new UpdateAttempt(1, true)));

    assertThat(List.of(READER, WRITER)).noneMatch(grant -> permits(grant, update));
    assertThat(permits(grant(Role.READ, Role.WRITE), update)).isTrue();
  }

  @Test
  void noClientWritesInternalRecordsAndNoTokenReadsThem() {
    Grant admin =
        new Grant("id", "admin", EnumSet.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());

    assertThat(writes(TOKEN)).noneMatch(write -> permits(Grant.OPEN, write));
    assertThat(reads(TOKEN))
        .allMatch(read -> permits(Grant.OPEN, read))
        .noneMatch(read -> permits(admin, read));
  }
}
