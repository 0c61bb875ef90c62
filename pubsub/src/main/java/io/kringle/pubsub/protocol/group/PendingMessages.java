package io.kringle.pubsub.protocol.group;

import io.kringle.common.Bytes;
import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.FailedMessage;
import io.kringle.pubsub.messages.ConsumerMessage.LastFailure;
import io.kringle.pubsub.protocol.group.GroupMembers.Member;
import io.kringle.pubsub.protocol.support.CachedPayloads;
import io.kringle.replication.Ledgers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unacknowledged messages of a consumer group, and the member that holds each.
 *
 * <p>Invariant: it has every received, unacknowledged message above {@link GroupProgress#low}, and
 * every message that is set aside. The former are at most {@link CommittedOffset#WINDOW} messages
 * and {@value #MAX_BYTES} bytes, or a single message. The latter are at most {@link
 * CommittedOffset#MAX_ASIDE} messages and as many bytes. It also has the first few messages of each
 * {@linkplain KeyOrder parked key}, whose payloads count among those bytes.
 */
final class PendingMessages {
  static final int MAX_BYTES = 4 << 20;

  private final GroupProgress progress;
  private final GroupMembers members;
  private final CachedPayloads payloads;
  private final TreeMap<Long, Pending> messages = new TreeMap<>();

  /**
   * Those that no member holds and nothing blocks, so that dispatching need not pass the others.
   */
  private final TreeMap<Long, Pending> unheld = new TreeMap<>();

  private int asideBytes;

  /** An unacknowledged message. */
  static final class Pending {
    final long sequence;

    /** The hash of its ordering key, or {@link OrderingKeys#NONE}. */
    final long key;

    /** Whether an earlier message of its key is unacknowledged. */
    private boolean isBlocked;

    /** Whether it waits for its next attempt. */
    private boolean isPaused;

    /** Whether the offset has passed it with its key. */
    boolean isParked;

    /** Lets the topic's cursor advance past this message. */
    private final Runnable release;

    /** Empty if the payload has to be read from the topic. */
    Optional<Bytes> payload = Optional.empty();

    long time;
    int failures;

    /** Present if the latest failure was that of a last attempt. */
    Optional<LastFailure> last = Optional.empty();

    /** Whether its handler has asked for no retry. */
    boolean isFinal;

    /** How often in a row its member was lost. */
    int losses;

    long notBefore;

    /** Whether the message is being read or dead-lettered. */
    boolean isBusy;

    private @Nullable Member holder;

    /** The member that last returned the message; another member is preferred. */
    @Nullable Member lastHolder;

    private int asideBytes;

    private Pending(long sequence, long key, Runnable release, @Nullable FailedMessage earlier) {
      this.sequence = sequence;
      this.key = key;

      this.release = release;
      if (earlier != null) {
        failures = earlier.failures();
        last = earlier.last();
        losses = earlier.losses();
        isFinal = earlier.isFinal();
      }
    }

    boolean isHeld() {
      return holder != null;
    }

    boolean isHeldByOtherThan(Member member) {
      return holder != null && !holder.equals(member);
    }

    boolean hasKey() {
      return key != OrderingKeys.NONE;
    }

    FailedMessage asFailed() {
      return new FailedMessage(sequence, failures, last, losses, isFinal);
    }
  }

  PendingMessages(GroupProgress progress, GroupMembers members, CachedPayloads payloads) {
    this.payloads = payloads;
    this.progress = progress;
    this.members = members;
  }

  @Nullable Pending unheldAfter(long sequence) {
    Map.Entry<Long, Pending> next = unheld.higherEntry(sequence);
    return next == null ? null : next.getValue();
  }

  @Nullable Pending get(long sequence) {
    return messages.get(sequence);
  }

  boolean has(long sequence) {
    return messages.containsKey(sequence);
  }

  boolean contains(Pending message) {
    return messages.get(message.sequence) == message;
  }

  /** Adds a failed message below the offset, which the subscription will not deliver again. */
  void restore(FailedMessage message) {
    put(new Pending(message.sequence(), OrderingKeys.NONE, () -> {}, message));
  }

  private void put(Pending message) {
    Optional.ofNullable(messages.put(message.sequence, message)).ifPresent(this::dropPayload);
    setHolder(message, message.holder);
  }

  void assign(Pending message, Member member, long now) {
    member.inFlight.put(message.sequence, now);
    setHolder(message, member);
  }

  private void setHolder(Pending message, @Nullable Member holder) {
    message.holder = holder;
    if (holder == null && !message.isBlocked && !message.isPaused) {
      unheld.put(message.sequence, message);
    } else {
      unheld.remove(message.sequence);
    }
  }

  void setPayload(Pending message, Bytes payload, long time) {
    message.time = time;
    dropPayload(message);
    message.payload = Optional.of(payload);
    payloads.add(payload.size() + CachedPayloads.OVERHEAD_BYTES);
  }

  private void dropPayload(Pending message) {
    message.payload.ifPresent(
        payload -> payloads.add(-payload.size() - CachedPayloads.OVERHEAD_BYTES));
    message.payload = Optional.empty();
  }

  /** Drops the later half of the payloads, or the only one. */
  void shrinkCache() {
    List<Pending> loaded =
        messages.values().stream().filter(each -> each.payload.isPresent()).toList();
    loaded.subList(loaded.size() / 2, loaded.size()).forEach(this::dropPayload);
  }

  /** Adds a message without an ordering key. */
  void add(Ledgers.Item item, Runnable release) {
    Pending message = add(item, OrderingKeys.NONE, release, progress.aside().get(item.sequence()));
    if (message.failures > 0) {
      setAside(message);
    }
  }

  /**
   * Adds a message. One with a key is not delivered before it is {@linkplain #unblock unblocked}.
   */
  Pending add(Ledgers.Item item, long key, Runnable release, @Nullable FailedMessage earlier) {
    Pending message = new Pending(item.sequence(), key, release, earlier);
    message.isBlocked = message.hasKey();
    message.holder = members.holderOf(item.sequence());
    put(message);
    setPayload(message, item.payload(), item.time());
    return message;
  }

  void setPaused(Pending message, boolean isPaused) {
    if (contains(message)) {
      message.isPaused = isPaused;
      setHolder(message, message.holder);
    }
  }

  void unblock(Pending message) {
    message.isBlocked = false;
    setHolder(message, message.holder);
  }

  /** Removes a message that is acknowledged, dead-lettered or no longer retained. */
  void remove(long sequence) {
    Pending message = messages.remove(sequence);
    if (message != null) {
      if (message.holder != null) {
        message.holder.inFlight.remove(sequence);
      }
      unheld.remove(sequence);
      asideBytes -= message.asideBytes;
      dropPayload(message);
      message.release.run();
    }
  }

  /**
   * Accepts a member's claim to a message from the previous dispatcher. A message that this
   * dispatcher has revoked cannot be claimed, or stuck members would hold it in turn forever.
   */
  void claim(long sequence, Member member, long now) {
    Pending message = messages.get(sequence);
    boolean isFree = message == null || message.holder == null && message.lastHolder == null;
    boolean isOpen = progress.isInWindow(sequence) && !progress.isDone(sequence);
    if (isFree && isOpen && members.holderOf(sequence) == null) {
      member.inFlight.put(sequence, now);
      if (message != null) {
        setHolder(message, member);
      }
    }
  }

  /** Takes a message back from a member. Returns empty if the member did not hold it. */
  Optional<Pending> revoke(long sequence, Member member) {
    Pending message = member.inFlight.remove(sequence) == null ? null : messages.get(sequence);
    if (message != null) {
      setHolder(message, null);
      message.lastHolder = member;
    }
    return Optional.ofNullable(message);
  }

  /** Lets the cursor pass a failed or parked message, and drops its payload if memory is short. */
  void setAside(Pending message) {
    if (message.asideBytes == 0 && message.payload.isPresent()) {
      int size = message.payload.get().size();
      if (asideBytes + size > MAX_BYTES) {
        dropPayload(message);
      } else {
        message.asideBytes = size;
        asideBytes += size;
      }
    }
    message.release.run();
  }

  void clear() {
    messages.values().forEach(this::dropPayload);
    messages.clear();
    unheld.clear();
    asideBytes = 0;
  }

  void checkInvariants() {
    for (Pending message : messages.values()) {
      long sequence = message.sequence;
      Invariant.holds(
          message.isParked || !progress.isDone(sequence),
          "a pending message is acknowledged",
          sequence);
      boolean isHeld = message.holder == null || message.holder.inFlight.containsKey(sequence);
      Invariant.holds(isHeld, "the member of a pending message does not hold it", sequence);
      Invariant.holds(
          (message.isHeld() || message.isBlocked || message.isPaused)
              != unheld.containsKey(sequence),
          "the list of unheld messages is wrong",
          sequence);
    }
  }
}
