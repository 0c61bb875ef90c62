package io.kringle.pubsub.messages;

import io.kringle.AnycastOptions;
import io.kringle.Names;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;
import java.util.ArrayList;
import java.util.List;

/** What the nodes of a topic's tree say to each other. */
public sealed interface TreeMessage extends Message {

  /** Subscribers of one topic; a sum of some such counts does not overflow. */
  int MAX_SUBSCRIBERS = 1 << 24;

  /** Nodes from the root of a tree down to one of its leaves. */
  int MAX_PATH = 4_096;

  /** The topic's name. */
  String topic();

  private static void checkSubscribers(String name, int count) {
    Ranges.within(name, count, 0, MAX_SUBSCRIBERS);
  }

  /**
   * Routed towards the root: the first node of the tree on the way takes {@code child} in.
   *
   * @param below how many subscribers the child has on it and below it
   * @param rootOnly whether nodes on the way let it pass
   */
  record JoinTree(String topic, Peer child, int below, boolean rootOnly) implements TreeMessage {
    /** Checks the ranges. */
    public JoinTree {
      Names.check(topic);
      checkSubscribers("below", below);
    }
  }

  /**
   * Sent straight to a node of the tree: take {@code join.child()} in.
   *
   * @param depth how often it was handed down
   */
  record Adopt(JoinTree join, int depth) implements TreeMessage {
    /** Checks the ranges. */
    public Adopt {
      Ranges.count("depth", depth);
    }

    @Override
    public String topic() {
      return join.topic();
    }
  }

  /**
   * A full parent to each of its children: invite {@code join.child()}, which I cannot take in.
   *
   * @param depth how often it was handed down, this time included
   */
  record Invite(JoinTree join, int depth) implements TreeMessage {
    /** Checks the ranges. */
    public Invite {
      Ranges.count("depth", depth);
    }

    @Override
    public String topic() {
      return join.topic();
    }
  }

  /** To a node that wants to join: come to me, by an {@link Adopt} of this depth. */
  record Invited(String topic, int depth) implements TreeMessage {
    /** Checks the ranges. */
    public Invited {
      Ranges.count("depth", depth);
    }
  }

  /**
   * A parent to its child: you are mine, and this far I am.
   *
   * @param last the last number that the parent has
   * @param path the nodes from the root down to the sender; empty while the sender is cut off from
   *     the root
   */
  record ParentHeartbeat(String topic, long last, List<Id> path) implements TreeMessage {
    /** Checks the ranges and copies the path. */
    public ParentHeartbeat {
      Ranges.number("last", last);
      path = Ranges.atMost("path", MAX_PATH, path);
    }
  }

  /** A child to its parent: I am here, with so many subscribers on me and below me. */
  record Refresh(String topic, int below) implements TreeMessage {
    /** Checks the ranges. */
    public Refresh {
      checkSubscribers("below", below);
    }
  }

  /** To a node that refreshed: you are no child of mine. */
  record NotParent(String topic) implements TreeMessage {}

  /** To a parent: I am no child of yours, or no longer. */
  record Leave(String topic) implements TreeMessage {}

  /**
   * Published messages, going down the tree together.
   *
   * @param first the number of the first one; the others have the numbers after it
   */
  record MessageBatch(String topic, long first, List<Bytes> payloads) implements TreeMessage {
    /** Checks the ranges and copies the payloads. */
    public MessageBatch {
      payloads = List.copyOf(payloads);
      Ranges.within("the number of payloads", payloads.size(), 1, Integer.MAX_VALUE);
      Ranges.number("first", first);
      Ranges.number("last", first + payloads.size() - 1);
    }

    /** The messages with their numbers, in order. */
    public List<NumberedMessage> numbered() {
      List<NumberedMessage> all = new ArrayList<>(payloads.size());
      for (Bytes payload : payloads) {
        all.add(new NumberedMessage(first + all.size(), payload));
      }
      return all;
    }
  }

  /**
   * Up the tree, until a node remembers everything after {@code after}: send it to {@code asker}.
   *
   * @param hops how often it was passed on
   */
  record FetchRequest(String topic, long after, Peer requester, int hops) implements TreeMessage {
    /** Checks the ranges. */
    public FetchRequest {
      Ranges.within("after", after, NumberedMessage.UNSET, Ranges.MAX_NUMBER);
      Ranges.count("hops", hops);
    }
  }

  /**
   * What was pulled.
   *
   * @param base everything after this number is remembered; if it is above what was asked for, the
   *     rest is gone
   * @param more whether there is more after these
   */
  record FetchResponse(String topic, long base, List<NumberedMessage> messages, boolean more)
      implements TreeMessage {
    /** Checks the ranges and copies the messages. */
    public FetchResponse {
      Ranges.within("base", base, NumberedMessage.UNSET, Ranges.MAX_NUMBER);
      messages = List.copyOf(messages);
    }
  }

  /**
   * To the node of the former holder of a durable subscription: another subscriber holds it, or it
   * is forgotten.
   *
   * @param term number of the item by which that was decided
   */
  record TakenOver(String topic, String name, long term) implements TreeMessage {
    /** Checks the ranges. */
    public TakenOver {
      Ranges.number("term", term);
    }
  }

  /** The caller of an anycast asks a node of the tree for what is below it. */
  record ProbeRequest(String topic) implements TreeMessage {
    /** Checks the name. */
    public ProbeRequest {
      Names.check(topic);
    }
  }

  /**
   * What is below a node.
   *
   * @param node the one that answers
   * @param bootId of its own choice, another one each time that it starts
   * @param subscribers how many subscribers it has itself
   * @param inFlight how many anycasts these have in hand and have not decided
   * @param turn how often it was looked at
   * @param rootMillis for how long it has been the root; zero if it is not
   * @param children its children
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
    /** Checks the ranges and copies the children. */
    public ProbeResponse {
      checkSubscribers("subscribers", subscribers);
      Ranges.count("inHand", inFlight);
      Ranges.millis("rootMillis", rootMillis);
      children = List.copyOf(children);
    }
  }

  /**
   * The root of a topic is not here.
   *
   * @param root where it is, as far as is known here
   */
  record RootRedirect(String topic, Peer root) implements TreeMessage {}

  /**
   * A child and what is below it.
   *
   * @param below how many subscribers it has on it and below it, by its last word
   */
  record Branch(Peer node, int below) {
    /** Checks the ranges. */
    public Branch {
      checkSubscribers("below", below);
    }
  }

  /**
   * Offers an anycast to the subscribers of one node, to one after the other until one accepts.
   *
   * @param number which of the offers of this anycast it is; a node that gets the same number again
   *     gives the same answer
   * @param bootId of the node, as it told it; in another life it takes nothing
   * @param timeoutMillis after which the asker waits no longer, and repeats nothing
   */
  record Offer(
      String topic, MessageId id, int number, long bootId, long timeoutMillis, Bytes payload)
      implements TreeMessage {
    /** Checks the ranges. */
    public Offer {
      Names.check(topic);
      Ranges.count("number", number);
      Ranges.within("withinMillis", timeoutMillis, 0, AnycastOptions.MAX_TIMEOUT.toMillis());
    }
  }

  /**
   * A subscriber accepted, and replied.
   *
   * @param refused how many others refused before
   */
  record Accepted(String topic, Bytes reply, int refused) implements TreeMessage {
    /** Checks the ranges. */
    public Accepted {
      checkSubscribers("refused", refused);
    }
  }

  /** All of them refused. */
  record Declined(String topic, int count) implements TreeMessage {
    /** Checks the ranges. */
    public Declined {
      checkSubscribers("count", count);
    }
  }
}
