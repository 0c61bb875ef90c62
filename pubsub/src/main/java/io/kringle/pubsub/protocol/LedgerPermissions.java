package io.kringle.pubsub.protocol;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.ring.Requirement.topic;

import io.kringle.common.Bytes;
import io.kringle.pubsub.protocol.durable.DurableEntry;
import io.kringle.pubsub.protocol.durable.DurableSubscription;
import io.kringle.replication.LedgerName;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.List;

/**
 * Declares which permissions a client needs for the replicated logs that store a topic. Each is
 * known by the form of its name: the messages, their chunks, and the offsets of a durable
 * subscription or of a group.
 */
final class LedgerPermissions {
  private enum Kind {
    MESSAGES,
    DURABLE,
    GROUP
  }

  private LedgerPermissions() {}

  static void declare(Schema schema) {
    schema
        .allowFromClients(LedgerMessage.Add.class, LedgerPermissions::add)
        .allowFromClients(
            LedgerMessage.AddAll.class, all -> Requirement.each(all.adds(), LedgerPermissions::add))
        .allowFromClients(LedgerMessage.Retain.class, LedgerPermissions::retain)
        .allowFromClients(LedgerMessage.ReadLedger.class, read -> read(read.name()))
        .allowFromClients(
            LedgerMessage.DescribeLedger.class,
            describe -> topic(topicOf(describe.name()), READ, MONITOR));
  }

  /** Chunks count as messages. A name of an unknown form counts as a group's, the strictest. */
  private static Kind kindOf(LedgerName ledger) {
    List<String> parts = ledger.parts();
    if (parts.size() > 2) {
      return Kind.GROUP;
    }
    return parts.size() == 1 || parts.get(0).isEmpty() ? Kind.MESSAGES : Kind.DURABLE;
  }

  private static String topicOf(LedgerName ledger) {
    List<String> parts = ledger.parts();
    return parts.get(parts.size() > 1 && parts.get(0).isEmpty() ? 1 : 0);
  }

  /** Offsets are part of the status of a topic, and messages are not. */
  private static Requirement read(LedgerName ledger) {
    return kindOf(ledger) == Kind.MESSAGES
        ? topic(topicOf(ledger), READ, WORK)
        : topic(topicOf(ledger), READ, WORK, MONITOR);
  }

  private static Requirement add(LedgerMessage.Add add) {
    String topic = topicOf(add.name());
    return switch (kindOf(add.name())) {
      case MESSAGES -> topic(topic, PUBLISH);
      case DURABLE -> Requirement.each(add.payloads(), item -> commit(topic, item));
      case GROUP -> topic(topic, ADMIN);
    };
  }

  /** A later subscriber dials the holder that an entry names. */
  private static Requirement commit(String topic, Bytes item) {
    return DurableEntry.of(item)
        .map(
            entry ->
                Requirement.from(entry.holder())
                    .and(topic(topic, entry.offset() == DurableEntry.DELETED ? ADMIN : WORK)))
        .orElseGet(() -> Requirement.rule("with valid offsets", sender -> false));
  }

  private static Requirement retain(LedgerMessage.Retain retain) {
    boolean createsDurable =
        kindOf(retain.name()) == Kind.DURABLE
            && retain.before() == 0
            && retain.retention().equals(DurableSubscription.RETENTION);
    return topic(topicOf(retain.name()), createsDurable ? WORK : ADMIN);
  }
}
