package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.codec.CertificatesRevoked;
import io.kringle.codec.DuplicateRefused;
import io.kringle.codec.GoAway;
import io.kringle.codec.KryoCodec;
import io.kringle.codec.LivenessProbe;
import io.kringle.codec.LivenessReply;
import io.kringle.codec.RevocationsKnown;
import io.kringle.codec.UnknownType;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.node.hosts.HostMessage;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.peers.protocol.Introduction;
import io.kringle.pubsub.messages.FilterMessage;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.transport.nat.NatMessage;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What may come as a frame of its own, and what only within another message. */
class MessageRolesTest {
  /** What {@link NodeStack#received} hands to a layer, and the wire's own. */
  private static final List<Class<?>> BY_THEMSELVES =
      List.of(
          RingMessage.class,
          NatMessage.class,
          RoutingMessage.class,
          ReplicationMessage.class,
          TreeMessage.class,
          RingWideMessage.class,
          GroupMessage.Handled.class,
          FilterMessage.Matches.class,
          FilterMessage.FilterAcks.class,
          LeaseMessage.Granted.class,
          BlobMessage.ReportNow.class,
          CacheMessage.CapacityRequest.class,
          CacheMessage.Capacity.class,
          ChannelMessage.class,
          Introduction.class,
          HostMessage.Wanted.class,
          HostMessage.RegistryMoved.class,
          DuplicateRefused.class,
          LivenessProbe.class,
          LivenessReply.class,
          RevocationsKnown.class,
          CertificatesRevoked.class,
          GoAway.class,
          UnknownType.class);

  private final Schema schema = Schemas.all();
  private final KryoCodec codec = new KryoCodec(schema);

  @Test
  void everyMessageTypeIsHandledByLayerOrMarkedAsNestedOnly() {
    assertThat(schema.types().values())
        .filteredOn(Message.class::isAssignableFrom)
        .filteredOn(type -> BY_THEMSELVES.stream().noneMatch(each -> each.isAssignableFrom(type)))
        .allMatch(schema::isCarried);
  }

  @Test
  void rejectsBroadcastResponseAsTopLevelMessage() {
    // Reached: sent twice it ended the process.
    byte[] frame = HexFormat.of().parseHex("e70100010000");
    assertThat(codec.decode(frame)).isEqualTo(new RingWideMessage.BroadcastResponse(0, true, 0));
    assertThatThrownBy(() -> codec.decodeSent(frame, 0, frame.length))
        .isInstanceOf(MalformedMessageException.class)
        .hasMessage("BroadcastResponse is not a top-level message");
  }
}
