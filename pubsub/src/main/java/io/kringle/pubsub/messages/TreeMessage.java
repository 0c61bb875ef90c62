package io.kringle.pubsub.messages;

import io.kringle.AnycastOptions;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.LedgerEpochs;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The network messages between the nodes of a topic's multicast tree. */
public sealed interface TreeMessage extends Message {

  /** An upper bound on the subscribers of a topic, which keeps sums from overflowing. */
  int MAX_SUBSCRIBERS = 1 << 24;

  /** The maximum length of a path from the root. */
  int MAX_PATH = 4_096;

  String topic();

  private static void checkSubscribers(String name, int count) {
    Ranges.within(name, count, 0, MAX_SUBSCRIBERS);
  }

  /**
   * Routed towards the root; the first node on the route adopts {@code child}.
   *
   * @param below the number of subscribers in the child's subtree
   * @param rootOnly whether only the root may adopt the child
   * @param isFallback whether the child is a client that has been told of a {@link Crowded} member
   */
  record JoinTree(String topic, Peer child, int below, boolean rootOnly, boolean isFallback)
      implements TreeMessage {
    public JoinTree {
      Names.check(topic);
      checkSubscribers("below", below);
    }

    /** Creates a first request. */
    public JoinTree(String topic, Peer child, int below, boolean rootOnly) {
      this(topic, child, below, rootOnly, false);
    }
  }

  /**
   * Tells a client that the sender serves enough clients of the topic, so that it tries another.
   */
  record Crowded(String topic) implements TreeMessage {
    public Crowded {
      Names.check(topic);
    }
  }

  /** Tells a joining node that the way to the root ends at a node with too many topics. */
  record NoRoom(String topic, String reason) implements TreeMessage {
    public NoRoom {
      Names.check(topic);
    }
  }

  /** Tells a client that it may not subscribe to the topic. */
  record JoinDenied(String topic, String reason) implements TreeMessage {
    public JoinDenied {
      Names.check(topic);
    }
  }

  /** Asks a specific node to adopt a child; {@code depth} counts the push-downs. */
  record Adopt(JoinTree join, int depth) implements TreeMessage {
    public Adopt {
      Ranges.count("depth", depth);
    }

    @Override
    public String topic() {
      return join.topic();
    }
  }

  /** Sent by a full parent to its children, which should each invite the joining node. */
  record Invite(JoinTree join, int depth) implements TreeMessage {
    public Invite {
      Ranges.count("depth", depth);
    }

    @Override
    public String topic() {
      return join.topic();
    }
  }

  /** Invites a joining node to respond with an {@link Adopt} of this depth. */
  record Invited(String topic, int depth) implements TreeMessage {
    public Invited {
      Names.check(topic);
      Ranges.count("depth", depth);
    }
  }

  /**
   * Confirms a child, and tells it the parent's position.
   *
   * @param last the parent's last sequence number
   * @param path the nodes from the root to the sender; empty while the sender is disconnected
   * @param epochs the topic's epochs; {@code last} is a number of the latest
   */
  record ParentHeartbeat(String topic, long last, List<Id> path, LedgerEpochs epochs)
      implements TreeMessage {
    public ParentHeartbeat {
      Names.check(topic);
      Ranges.number("last", last);
      path = Ranges.atMost("path", MAX_PATH, path);
    }
  }

  /** A child's heartbeat, with the number of subscribers in its subtree. */
  record Refresh(String topic, int below) implements TreeMessage {
    public Refresh {
      Names.check(topic);
      checkSubscribers("below", below);
    }
  }

  /** Rejects a {@link Refresh} from a node that is not a child. */
  record NotParent(String topic) implements TreeMessage {
    public NotParent {
      Names.check(topic);
    }
  }

  /** Tells a parent that the sender is not, or no longer, its child. */
  record Leave(String topic) implements TreeMessage {
    public Leave {
      Names.check(topic);
    }
  }

  /** Consecutive published messages on their way down the tree, numbered from {@code first}. */
  record MessageBatch(String topic, long first, List<Bytes> payloads, List<Long> times)
      implements TreeMessage {
    public MessageBatch {
      Names.check(topic);
      payloads = List.copyOf(payloads);
      Ranges.within("the number of payloads", payloads.size(), 1, Integer.MAX_VALUE);
      times = List.copyOf(times);
      Ranges.within("the number of times", times.size(), payloads.size(), payloads.size());
      Ranges.number("first", first);
      Ranges.number("last", first + payloads.size() - 1);
    }

    public List<NumberedMessage> numbered() {
      List<NumberedMessage> all = new ArrayList<>(payloads.size());
      for (Bytes payload : payloads) {
        all.add(new NumberedMessage(first + all.size(), payload, times.get(all.size())));
      }
      return all;
    }
  }

  /** The batches of several topics for one child. Its topic is that of the first batch. */
  record MessageBundle(List<MessageBatch> batches) implements TreeMessage {
    public MessageBundle {
      batches = List.copyOf(batches);
      Ranges.within("the number of batches", batches.size(), 1, Integer.MAX_VALUE);
    }

    @Override
    public String topic() {
      return batches.get(0).topic();
    }
  }

  /** Travels up the tree to the first node that has all messages after {@code after}. */
  record FetchRequest(String topic, long after, Peer requester, int hops) implements TreeMessage {
    public FetchRequest {
      Names.check(topic);
      Ranges.within("after", after, NumberedMessage.UNSET, Ranges.MAX_NUMBER);
      Ranges.count("hops", hops);
    }
  }

  /**
   * The response to a {@link FetchRequest}.
   *
   * @param base all messages after this one are available; requested messages up to it are lost
   * @param more whether further messages follow
   */
  record FetchResponse(String topic, long base, List<NumberedMessage> messages, boolean more)
      implements TreeMessage {
    public FetchResponse {
      Names.check(topic);
      Ranges.within("base", base, NumberedMessage.UNSET, Ranges.MAX_NUMBER);
      messages = List.copyOf(messages);
    }
  }

  /**
   * Tells the former holder of a durable subscription that it was taken over or deleted.
   *
   * @param holder after a seek, the number that has replaced the subscriber's; otherwise 0
   */
  record TakenOver(String topic, long subscriber, @Added long holder) implements TreeMessage {
    public TakenOver {
      Names.check(topic);
    }
  }

  /** Asks a node for its subscribers and children, on behalf of an anycast. */
  record ProbeRequest(String topic) implements TreeMessage {
    public ProbeRequest {
      Names.check(topic);
    }
  }

  /**
   * The response to a {@link ProbeRequest}.
   *
   * @param bootId a random number that changes with each start of the node
   * @param subscribers the number of local subscribers
   * @param inFlight the number of offers that these subscribers have not decided
   * @param turn the number of probes that the node has received
   * @param rootMillis the time for which the node has been the root; zero if it is not
   */
  record ProbeResponse(
      String topic,
      Peer node,
      long bootId,
      int subscribers,
      int inFlight,
      int turn,
      long rootMillis,
      List<Branch> children)
      implements TreeMessage {
    public ProbeResponse {
      Names.check(topic);
      checkSubscribers("subscribers", subscribers);
      Ranges.count("inFlight", inFlight);
      Ranges.millis("rootMillis", rootMillis);
      children = List.copyOf(children);
    }
  }

  /** Redirects a probe to the topic's root. */
  record RootRedirect(String topic, Peer root) implements TreeMessage {
    public RootRedirect {
      Names.check(topic);
    }
  }

  /** A child, and the last reported number of subscribers in its subtree. */
  record Branch(Peer node, int below) {
    public Branch {
      checkSubscribers("below", below);
    }
  }

  /**
   * Offers an anycast to the subscribers of one node, one at a time until one accepts.
   *
   * @param number identifies the offer within the anycast; a repeat gets the same response
   * @param bootId the boot id that the node reported; a restarted node accepts nothing
   * @param timeoutMillis the time after which the origin stops waiting and retrying
   */
  record Offer(
      String topic, MessageId id, int number, long bootId, long timeoutMillis, Bytes payload)
      implements TreeMessage {
    public Offer {
      Names.check(topic);
      Ranges.count("number", number);
      Ranges.within("timeoutMillis", timeoutMillis, 0, AnycastOptions.MAX_TIMEOUT.toMillis());
    }
  }

  /**
   * Asks a node to pass a request on to a client among its children, because only the parent is
   * sure to be connected to the client.
   *
   * @param offer the request; a {@link ProbeRequest} if empty
   */
  record AskClient(String topic, Id client, Optional<Offer> offer) implements TreeMessage {
    public AskClient {
      Names.check(topic);
    }
  }

  /** The reply of the accepting subscriber, and the number that declined before it. */
  record Accepted(String topic, Bytes reply, int refused) implements TreeMessage {
    public Accepted {
      Names.check(topic);
      checkSubscribers("refused", refused);
    }
  }

  /** Reports that all subscribers of the node declined. */
  record Declined(String topic, int count) implements TreeMessage {
    public Declined {
      Names.check(topic);
      checkSubscribers("count", count);
    }
  }
}
