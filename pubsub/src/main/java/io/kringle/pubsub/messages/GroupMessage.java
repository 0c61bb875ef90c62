package io.kringle.pubsub.messages;

import io.kringle.GroupOptions;
import io.kringle.common.Ranges;
import io.kringle.pubsub.GroupName;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** The messages between a consumer group's members and the node that dispatches to them. */
public sealed interface GroupMessage extends Message {

  /**
   * A member's status, sent to the dispatcher after each change and as a heartbeat.
   *
   * @param profile present if the node is a client
   * @param member the member's number on its node
   * @param serial rises with each report of the member, so that a copy is not applied again
   * @param startAfter the offset for a new group, {@link StartNumbers#NOW} or {@link
   *     StartNumbers#OLDEST}
   * @param replaces the number of the deletion that a new member has seen, if any
   * @param concurrency 0 while the member is stuck
   * @param leaving whether the member is leaving and returns its messages
   * @param epoch the topic's epoch, to which the following numbers refer
   * @param inFlight the unacknowledged messages
   * @param delayed those of them that had to wait for the handler, whose timeouts start again
   * @param done the acknowledgements that are not known to be committed
   * @param returned the messages that the member could not handle
   * @param declined the messages that it gives back without a failed attempt
   * @param reasons why they have failed
   * @param attempts the maximum number of deliveries of a message
   * @param pauseMillis the mean delay after the first failure
   * @param dispatcher the number of the dispatcher that has delivered all listed messages with an
   *     ordering key; 0 if the member knows none
   * @param busyKeys the hashes of the keys whose messages it still handles for earlier dispatchers
   * @param keyPrefix the group's filter
   */
  record MemberReport(
      GroupName name,
      Peer node,
      Optional<ClientProfile> profile,
      long member,
      long serial,
      long startAfter,
      long replaces,
      int concurrency,
      long ackTimeoutMillis,
      boolean leaving,
      int epoch,
      List<Long> inFlight,
      List<Long> delayed,
      List<Long> done,
      List<Long> returned,
      List<Long> declined,
      List<FailureReason> reasons,
      int attempts,
      long pauseMillis,
      @Added long dispatcher,
      @Added List<Long> busyKeys,
      @Added String keyPrefix)
      implements GroupMessage, LeaderRequest<ReportAck> {
    /** Further failures wait for the next report. */
    public static final int MAX_REASONS = 128;

    /** Far more than a member's concurrency or a group's window. */
    private static final int MAX_NUMBERS = 1 << 16;

    public MemberReport {
      Ranges.within("startAfter", startAfter, StartNumbers.OLDEST, Ranges.MAX_NUMBER);
      Ranges.within("concurrency", concurrency, 0, GroupOptions.MAX_CONCURRENCY);
      Ranges.millis("ackTimeoutMillis", ackTimeoutMillis);
      Ranges.notNegative("epoch", epoch);
      inFlight = numbers("inFlight", inFlight);
      delayed = numbers("delayed", delayed);
      done = numbers("done", done);
      returned = numbers("returned", returned);
      declined = numbers("declined", declined);
      reasons = Ranges.atMost("reasons", MAX_REASONS, reasons);
      Ranges.within("attempts", attempts, 1, GroupOptions.MAX_ATTEMPTS);
      Ranges.millis("pauseMillis", pauseMillis);
      FilterMessage.checkPrefix(keyPrefix);
      busyKeys = Ranges.atMost("busyKeys", MAX_NUMBERS, busyKeys);
    }

    public Id collection() {
      return ConsumerMessage.KIND.collection(name.id());
    }

    /** Returns why a message that the member has returned has failed. */
    public FailureReason reasonOf(long sequence) {
      FailureReason given =
          reasons.stream()
              .filter(reason -> reason.sequence() == sequence)
              .findFirst()
              .orElseGet(() -> new FailureReason(sequence, "", false, false));
      return given.text().isEmpty()
          ? new FailureReason(sequence, "its member rejected it", given.isFinal(), given.isLost())
          : given;
    }

    private static List<Long> numbers(String name, List<Long> numbers) {
      numbers.forEach(number -> Ranges.number(name, number));
      return Ranges.atMost(name, MAX_NUMBERS, numbers);
    }
  }

  /** Why a member could not handle a message. */
  record FailureReason(long sequence, String text, @Added boolean isFinal, @Added boolean isLost) {
    public FailureReason {
      text = Ranges.cut(text, ConsumerMessage.LastFailure.MAX_REASON_LENGTH);
    }
  }

  /**
   * Confirms the membership, and that the reported acknowledgements are committed.
   *
   * @param deletion unless it is {@link ConsumerMessage#NOBODY}, the group has been deleted and the
   *     report has had no effect
   * @param dispatcher the dispatcher's random number; 0 if it has none. A report that names another
   *     has had no effect
   * @param hasRevoked whether a message that waits for the member's handler is no longer its own
   * @param seek the {@linkplain ConsumerMessage.CommittedOffset#seek seek} that the dispatcher
   *     follows
   */
  record ReportAck(
      long deletion, @Added long dispatcher, @Added boolean hasRevoked, @Added long seek)
      implements GroupMessage {}

  /**
   * Tells a member of messages that its group will not receive. The response is a {@link
   * DeliverAck}, once the member's handler has been told.
   */
  record GapNotice(GroupName name, long member, long from, long count) implements GroupMessage {
    public GapNotice {
      Ranges.number("from", from);
      Ranges.number("count", count);
    }
  }

  /**
   * Delivers a message to a member.
   *
   * @param message the message, or its manifest if it is chunked
   * @param epochs the topic's epochs; the message has its number in the latest
   * @param delivery one more than the number of failed deliveries
   * @param dispatcher as in {@link ReportAck}
   * @param key the hash of its ordering key; 0 if it has none
   * @param seek as in {@link ReportAck}
   */
  record Deliver(
      GroupName name,
      long member,
      NumberedMessage message,
      LedgerEpochs epochs,
      int delivery,
      @Added long dispatcher,
      @Added long key,
      @Added long seek)
      implements GroupMessage {
    public Deliver {
      Ranges.within("delivery", delivery, 1, Integer.MAX_VALUE);
    }
  }

  /** Carries the deliveries of one turn to the members on a node. */
  record DeliverAll(List<Deliver> each) implements GroupMessage {
    public static final int MAX = 256;

    public DeliverAll {
      each = Ranges.atMost("deliveries", MAX, each);
    }
  }

  /** The response to {@link DeliverAll}, with the positions of those that no member has taken. */
  record DeliverAllAck(List<Integer> refused) implements GroupMessage {
    public DeliverAllAck {
      refused = Ranges.atMost("refusals", DeliverAll.MAX, refused);
    }
  }

  /**
   * Tells the dispatcher of acknowledgements while the member's report waits for a commit, so that
   * it can deliver further messages. It may be lost, since the next report repeats them.
   */
  record Handled(
      GroupName name, long member, int epoch, List<Long> sequences, @Added long dispatcher)
      implements GroupMessage {
    public Handled {
      sequences = MemberReport.numbers("sequences", sequences);
    }
  }

  /** Confirms that the member has received the message. */
  record DeliverAck(long sequence) implements GroupMessage {
    public DeliverAck {
      Ranges.number("sequence", sequence);
    }
  }

  /**
   * Asks a member to publish a dead letter again, for a client that need not be able to read it.
   */
  record Republish(GroupName name, long number) implements GroupMessage {}

  /** The response to {@link Republish}; {@code sequence} is 0 if there is no such dead letter. */
  record Republished(long sequence, int subscribers) implements GroupMessage {
    public Republished {
      Ranges.number("sequence", sequence);
      Ranges.notNegative("subscribers", subscribers);
    }
  }
}
