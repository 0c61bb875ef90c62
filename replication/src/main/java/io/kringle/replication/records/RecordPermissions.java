package io.kringle.replication.records;

import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;

import io.kringle.Names;
import io.kringle.common.access.Grant;
import io.kringle.replication.Edit;
import io.kringle.replication.Posting;
import io.kringle.replication.records.RecordMessage.Read;
import io.kringle.replication.records.RecordMessage.ReadAll;
import io.kringle.replication.records.RecordMessage.ReadStale;
import io.kringle.replication.records.RecordMessage.ScanRequest;
import io.kringle.replication.records.RecordMessage.WriteAll;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.Optional;

/**
 * Declares which permissions a client needs to read, write and scan records. A leader finds a
 * record by its key alone, so the ids in a request cannot lead to another.
 */
public final class RecordPermissions {
  private RecordPermissions() {}

  public static void declare(Schema schema) {
    schema
        .allowFromClients(Read.class, read -> read(read.key()))
        .allowFromClients(ReadStale.class, read -> read(read.key()))
        .allowFromClients(
            ReadAll.class, all -> Requirement.each(all.keys(), RecordPermissions::read))
        .allowFromClients(ScanRequest.class, RecordPermissions::scan)
        .allowFromClients(WriteRequest.class, RecordPermissions::write)
        .allowFromClients(
            WriteAll.class, all -> Requirement.each(all.writes(), RecordPermissions::write));
  }

  /** No token reads Kringle's own records. A client that needs no token is trusted with them. */
  public static Requirement read(String keyOrPrefix) {
    Requirement permitted = Requirement.key(keyOrPrefix, READ);
    return sender -> sender.grant().equals(Grant.OPEN) ? Optional.empty() : permitted.check(sender);
  }

  /** A deletion by prefix lists its keys. Over HTTP, its cursor reveals them too. */
  private static Requirement scan(ScanRequest scan) {
    if (scan.withAlarms()) {
      return Requirement.rule("for records that have a value", sender -> false);
    }
    Requirement read = read(scan.prefix());
    return scan.keysOnly() && !scan.countOnly()
        ? Requirement.key(scan.prefix(), READ, WRITE).or(read)
        : read;
  }

  /** Whoever can write Kringle's own records can create an access token. */
  public static Requirement write(WriteRequest request) {
    if (request.write().is(Edit.Attach.class) || request.write().is(Edit.Sent.class)) {
      return Requirement.rule(
          "for writes that leave attachments and outboxes alone", sender -> false);
    }
    Requirement effects = Requirement.each(request.write().postings(), RecordPermissions::post);
    if (request.write().isSpare() && request.update().isEmpty()) {
      return Requirement.role(PUBLISH).and(effects);
    }
    Requirement write =
        Requirement.rule(
                "for keys outside " + Names.INTERNAL, sender -> !request.write().isInternal())
            .and(Requirement.key(request.key(), WRITE))
            .and(effects);
    if (request.write().is(Edit.Prepare.class)) {
      // A leader that recovers the transaction writes to these keys on the client's behalf.
      write =
          write.and(
              Requirement.each(request.write().relatedKeys(), key -> Requirement.key(key, WRITE)));
    }
    // The conflict of an update returns the record.
    return request.update().isPresent() ? write.and(read(request.key())) : write;
  }

  /** A member sends the effects, and changes the related outboxes, on the client's behalf. */
  private static Requirement post(Posting posting) {
    String name = posting.to().name();
    return (posting.to().isQueue()
            ? Requirement.name(name, PUBLISH)
            : Requirement.topic(name, PUBLISH))
        .and(Requirement.each(posting.related(), key -> Requirement.key(key, WRITE)));
  }
}
