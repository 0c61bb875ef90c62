package io.kringle.blobs.runtime.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.protocol.swarm.SwarmMessage;
import io.kringle.common.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class SwarmFramesTest {
  private static String roundTrip(SwarmMessage message) {
    ByteBuf frame = SwarmFrames.message(Unpooled.buffer(), message);
    String hex = ByteBufUtil.hexDump(frame);
    int type = frame.readByte();
    assertThat(frame.readUnsignedMedium()).isEqualTo(frame.readableBytes());
    assertThat(SwarmFrames.read(type, frame)).isEqualTo(message);
    return hex;
  }

  @Example
  void theEncodingIsStable() {
    String id = "ab".repeat(BlobId.BYTES);
    assertThat(roundTrip(new SwarmMessage.Hello(1, new BlobId(id), Bytes.of(new byte[] {5}))))
        .isEqualTo("010000250001" + id + "000105");
    assertThat(roundTrip(new SwarmMessage.Have(List.of(1, 4095)))).isEqualTo("0200000400010fff");
    assertThat(roundTrip(new SwarmMessage.Offer(16, -1))).isEqualTo("0300000510ffffffff");
    assertThat(roundTrip(new SwarmMessage.Request(List.of(2)))).isEqualTo("040000020002");
    assertThat(roundTrip(new SwarmMessage.Corrupt(3))).isEqualTo("050000020003");
    assertThat(ByteBufUtil.hexDump(SwarmFrames.credit(Unpooled.buffer(), 256)))
        .isEqualTo("0600000400000100");
    assertThat(ByteBufUtil.hexDump(SwarmFrames.chunk(Unpooled.buffer(), 9, 1024)))
        .isEqualTo("070004020009");
  }

  @Property(tries = 50)
  void anyPieceListRoundTrips(@ForAll List<@IntRange(max = 4095) Integer> pieces) {
    assertThat(roundTrip(new SwarmMessage.Have(pieces))).hasSize(8 + 4 * pieces.size());
  }
}
