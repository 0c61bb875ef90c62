package io.kringle.pubsub.messages;

import io.kringle.GroupOptions;
import io.kringle.pubsub.GroupName;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;
import java.util.List;

/** What a group's dispatcher and its members ask of each other. */
public sealed interface GroupMessage extends Message {

  /**
   * A member to the dispatcher, when there is something new, and now and then: here I am, and this
   * is what became of what I was handed.
   *
   * @param member its number at its node
   * @param startAfter where the group is to begin if it is new: after this number, or {@link
   *     #FROM_NOW}
   * @param concurrency how many it may have in hand
   * @param ackTimeoutMillis after which what it has in hand is handed to another
   * @param leaving whether it goes, and gives back what it has in hand
   * @param inFlight what it has and has not acknowledged
   * @param done what it has acknowledged, and was not told to be recorded
   * @param returned what it could not handle
   * @param attempts after which a message is given up; 0 from an older node: the default
   * @param pauseMillis the mean wait after the first; 0 from an older node: the default
   */
  record MemberReport(
      GroupName name,
      Peer node,
      long member,
      long startAfter,
      int concurrency,
      long ackTimeoutMillis,
      boolean leaving,
      List<Long> inFlight,
      List<Long> done,
      List<Long> returned,
      @Added int attempts,
      @Added long pauseMillis)
      implements GroupMessage {
    /** Of a group that begins with what is published from now on. */
    public static final long FROM_NOW = -1;

    /** Far more than a member may have in hand, or the window of a group. */
    private static final int MAX_NUMBERS = 1 << 16;

    /** Checks the ranges and copies the lists. */
    public MemberReport {
      Ranges.within("startAfter", startAfter, FROM_NOW, Ranges.MAX_NUMBER);
      Ranges.within("room", concurrency, 0, GroupOptions.MAX_CONCURRENCY);
      Ranges.millis("acknowledgeWithinMillis", ackTimeoutMillis);
      inFlight = numbers("inHand", inFlight);
      done = numbers("done", done);
      returned = numbers("givenBack", returned);
      Ranges.within("attempts", attempts, 0, GroupOptions.MAX_ATTEMPTS);
      Ranges.millis("pauseMillis", pauseMillis);
    }

    private static List<Long> numbers(String name, List<Long> numbers) {
      numbers.forEach(number -> Ranges.number(name, number));
      return Ranges.atMost(name, MAX_NUMBERS, numbers);
    }
  }

  /** The answer: it is a member of {@code dispatcher}'s, and what is done is recorded. */
  record ReportAck(Peer dispatcher) implements GroupMessage {}

  /** The answer of a node that is not the dispatcher. */
  record Redirect(Peer dispatcher) implements GroupMessage {}

  /**
   * The dispatcher hands a member a message.
   *
   * @param message what is handed over; of a message that was published in pieces, its manifest
   * @param reserved always false, and not read: it only keeps its place on the wire
   * @param delivery how often it has failed, and one; 0 from an older node: unknown
   */
  record Deliver(
      GroupName name, long member, NumberedMessage message, boolean reserved, @Added int delivery)
      implements GroupMessage {
    /** Checks the ranges. */
    public Deliver {
      Ranges.within("delivery", delivery, 0, Integer.MAX_VALUE);
    }
  }

  /** The answer: it has it in hand, or had. */
  record DeliverAck(long sequence) implements GroupMessage {
    /** Checks the ranges. */
    public DeliverAck {
      Ranges.number("sequence", sequence);
    }
  }
}
