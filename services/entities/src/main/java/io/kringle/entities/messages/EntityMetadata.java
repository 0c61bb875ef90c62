package io.kringle.entities.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.replication.TaskTerms;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.util.List;
import java.util.Optional;

/**
 * All that a durable entity stores beside its state, such as timers and outgoing messages. Times
 * are milliseconds on the entity's own clock.
 *
 * @param clock the time of the write; the clock continues with the age of the attachment
 * @param archive the older replies to idempotency keys, oldest first
 * @param outbox the messages that are not acknowledged, oldest first
 * @param headers those to which the outbox and the timers refer
 */
public record EntityMetadata(
    long clock,
    List<Session> sessions,
    List<KeyedReply> keyedReplies,
    List<Segment> archive,
    List<Outgoing> outbox,
    List<Cursor> cursors,
    List<Timer> timers,
    List<SharedHeaders> headers,
    UnknownFields unknown)
    implements Message {
  public static final EntityMetadata EMPTY =
      new EntityMetadata(
          0,
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          UnknownFields.NONE);

  /** An upper bound of the encoded numbers and headers of one element. */
  public static final int ELEMENT_BYTES = 40;

  public EntityMetadata {
    Ranges.number("a time", clock);
    sessions = List.copyOf(sessions);
    keyedReplies = List.copyOf(keyedReplies);
    archive = List.copyOf(archive);
    outbox = List.copyOf(outbox);
    cursors = List.copyOf(cursors);
    timers = List.copyOf(timers);
    headers = List.copyOf(headers);
  }

  /** Whether there is nothing to store. */
  public boolean isEmpty() {
    return sessions.isEmpty()
        && keyedReplies.isEmpty()
        && archive.isEmpty()
        && outbox.isEmpty()
        && cursors.isEmpty()
        && timers.isEmpty()
        && unknown.values().isEmpty();
  }

  /**
   * The commands of one calling node.
   *
   * @param last the sequence number of the last one that was handled
   * @param receipts of those that the caller may still retry, oldest first
   */
  public record Session(long id, long last, long expires, List<Receipt> receipts) {
    public Session {
      Ranges.number("a time", expires);
      receipts = List.copyOf(receipts);
    }
  }

  /** The outcome of a command. */
  public record Receipt(long sequence, long expires, Outcome outcome) {
    public int bytes() {
      return ELEMENT_BYTES + outcome.bytes();
    }
  }

  /** The reply to a command with an idempotency key. */
  public record KeyedReply(String key, long expires, Handled outcome) {
    public KeyedReply {
      Ranges.number("a time", expires);
    }

    public int bytes() {
      return ELEMENT_BYTES + 3 * key.length() + outcome.bytes();
    }
  }

  /**
   * Refers to a record of its own that holds {@link ArchivedReplies}.
   *
   * @param expires when its last reply does
   * @param digests eight bytes for each idempotency key, in ascending order
   */
  public record Segment(long id, long expires, Bytes digests) {
    public Segment {
      Ranges.number("a time", expires);
    }

    public int bytes() {
      return ELEMENT_BYTES + digests.size();
    }
  }

  /** The content of a {@link Segment}. */
  public record ArchivedReplies(List<KeyedReply> replies) implements Message {
    public ArchivedReplies {
      replies = List.copyOf(replies);
    }
  }

  /**
   * A message to another entity, a queue or a topic.
   *
   * @param id random and positive
   * @param headers the id of its {@link SharedHeaders}; 0 if the command is complete
   */
  public record Outgoing(
      long id,
      long time,
      Receiver to,
      Bytes command,
      long headers,
      @Added Optional<String> payer,
      @Added Optional<TaskTerms> terms) {
    public Outgoing {
      Ranges.number("a time", time);
      payer.ifPresent(Grant::checkLabel);
    }

    public Outgoing(long id, long time, Receiver to, Bytes command, long headers) {
      this(id, time, to, command, headers, Optional.empty(), Optional.empty());
    }

    public int bytes() {
      return ELEMENT_BYTES
          + to.bytes()
          + command.size()
          + terms.map(TaskTerms::bytes).orElse(0)
          + payer.map(label -> Bytes.utf8(label).size()).orElse(0);
    }
  }

  /** The last message that this entity has handled from the outbox of a sender. */
  public record Cursor(EntityId sender, long last) {
    public int bytes() {
      return ELEMENT_BYTES + sender.bytes();
    }
  }

  /**
   * A command that the entity receives at a time.
   *
   * @param headers as for {@link Outgoing}
   */
  public record Timer(String name, long due, Bytes command, long headers) {
    public Timer {
      Ranges.number("a time", due);
    }

    public int bytes() {
      return ELEMENT_BYTES + 3 * name.length() + command.size();
    }
  }

  /**
   * The headers of any number of messages or timers.
   *
   * @param id positive
   * @param envelope has no payload
   */
  public record SharedHeaders(long id, Bytes envelope) {
    public int bytes() {
      return ELEMENT_BYTES + envelope.size();
    }
  }
}
