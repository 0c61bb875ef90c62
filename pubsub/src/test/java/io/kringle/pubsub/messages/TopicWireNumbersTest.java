package io.kringle.pubsub.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import io.kringle.pubsub.Attempts;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.protocol.Cluster;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.replication.LedgerEpochs;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.routing.DeliveryHandler;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each message of the topics has a number and a place where it is understood. */
class TopicWireNumbersTest {
  /** Those that are answers: only the asker's callback sees them. */
  private static final List<Class<?>> ANSWERS =
      List.of(
          TreeMessage.ProbeResponse.class,
          TreeMessage.RootRedirect.class,
          TreeMessage.Accepted.class,
          TreeMessage.Declined.class);

  /** Those that are routed or asked for, and so come by the routing's upcalls. */
  private static final List<Class<? extends TreeMessage>> ROUTED =
      List.of(
          TreeMessage.JoinTree.class,
          TreeMessage.ProbeRequest.class,
          TreeMessage.Offer.class,
          TreeMessage.AskClient.class);

  private static List<TreeMessage> sent(String topic, Peer peer) {
    return List.of(
        new TreeMessage.Adopt(new TreeMessage.JoinTree(topic, peer, 1, false), 1),
        new TreeMessage.Invite(new TreeMessage.JoinTree(topic, peer, 1, false), 1),
        new TreeMessage.Invited(topic, 1),
        new TreeMessage.ParentHeartbeat(
            topic, 1, List.of(peer.id()), LedgerEpochs.NONE.entering(1, 7)),
        new TreeMessage.Refresh(topic, 1),
        new TreeMessage.MessageBundle(
            List.of(new TreeMessage.MessageBatch(topic, 1, List.of(Bytes.EMPTY), List.of(7L)))),
        new TreeMessage.NotParent(topic),
        new TreeMessage.Crowded(topic),
        new TreeMessage.NoRoom(topic, "full"),
        new TreeMessage.JoinDenied(topic, "denied"),
        new TreeMessage.Leave(topic),
        new TreeMessage.MessageBatch(topic, 1, List.of(Bytes.EMPTY, Bytes.EMPTY), List.of(7L, 8L)),
        new TreeMessage.FetchRequest(topic, 1, peer, 1),
        new TreeMessage.TakenOver(topic, 1, 0),
        new TreeMessage.FetchResponse(topic, 1, List.of(), false));
  }

  @Test
  void everyMessageHasWireNumberInTopicRange() {
    Schema schema = new Schema();
    TopicWireNumbers.register(schema);
    Set<Class<?>> expected =
        new LinkedHashSet<>(List.of(TreeMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(RingWideMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(GroupMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(IndexMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(ConsumerMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(FilterMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(FilterMessage.Match.class, FilterMessage.FilterPosition.class));
    expected.addAll(List.of(ConsumerMessage.Parking.class, ConsumerMessage.ParkedKey.class));
    expected.add(Attempts.class);
    expected.addAll(List.of(GroupName.class, ConsumerMessage.FailedMessage.class));
    expected.addAll(List.of(ConsumerMessage.LastFailure.class, GroupMessage.FailureReason.class));
    expected.addAll(List.of(MessageId.class, NumberedMessage.class, TreeMessage.Branch.class));
    assertThat(new LinkedHashSet<Class<?>>(schema.types().values())).isEqualTo(expected);
    assertThat(schema.types().keySet())
        .allMatch(number ->
            (number >= 200 && number <= 249)
                || (number >= 1020 && number <= 1039)
                || List.of(453, 454, 464, 465, 466, 467, 468).contains(number));
  }

  @Test
  void everyMessageIsClassifiedAsDirectRoutedOrReply() {
    Cluster cluster = Cluster.fixed(1, 3);
    List<Class<?>> all = new ArrayList<>(ANSWERS);
    all.addAll(ROUTED);
    sent("t", cluster.nodes.get(0).peer).forEach(message -> all.add(message.getClass()));
    assertThat(all).containsExactlyInAnyOrder(TreeMessage.class.getPermittedSubclasses());
  }

  @Test
  void handlesDirectMessagesForKnownAndUnknownTopics() {
    Cluster cluster = Cluster.fixed(1, 3);
    Node node = cluster.nodes.get(0);
    Peer from = cluster.nodes.get(1).peer;
    node.subscribe("known");
    cluster.run(1);
    for (String topic : List.of("known", "unknown")) {
      for (TreeMessage message : sent(topic, from)) {
        assertThatCode(() -> node.received(from, message)).doesNotThrowAnyException();
      }
    }
  }

  @Test
  void everyRoutedMessageTypeHasHandler() {
    Cluster cluster = Cluster.fixed(1, 1);
    for (Class<? extends TreeMessage> type : ROUTED) {
      assertThatThrownBy(() -> handle(cluster.nodes.get(0), type))
          .as("a second handler of " + type)
          .isInstanceOf(IllegalStateException.class);
    }
  }

  private static <M extends Message> void handle(Node node, Class<M> type) {
    DeliveryHandler<M> nothing = (delivery, message, responder) -> {};
    node.router.onDeliver(type, nothing);
  }
}
