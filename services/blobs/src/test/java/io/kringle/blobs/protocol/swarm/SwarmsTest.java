package io.kringle.blobs.protocol.swarm;

import static io.kringle.blobs.protocol.swarm.ScriptedHost.blob;
import static io.kringle.blobs.protocol.swarm.ScriptedHost.peer;
import static io.kringle.blobs.protocol.swarm.ScriptedHost.range;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.protocol.swarm.ScriptedHost.Remote;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Corrupt;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Have;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Hello;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Offer;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Request;
import io.kringle.common.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class SwarmsTest {
  private static final BlobId BLOB = blob(1);
  private static final int PIECES = 40;
  private static final BitSet ALL = range(0, PIECES);
  private static final BitSet NONE = new BitSet();

  private final ScriptedHost host = new ScriptedHost(4, 6);

  private void open(BlobId blob, BitSet verified) {
    host.swarms.open(blob, PIECES, 1 << 20, verified);
    host.swarms.want(blob, 0, PIECES);
  }

  @Test
  void requestsUrgentPiecesFirstAndThenTheRarest() {
    open(BLOB, NONE);
    host.connect(1, BLOB, range(2, PIECES));
    Remote source = host.connect(2, BLOB, ALL);
    host.swarms.prioritize(BLOB, 38, 1_000);

    List<Integer> requested = source.offer(4);

    assertThat(requested).startsWith(38, 39).containsExactlyInAnyOrder(38, 39, 0, 1);
  }

  @Test
  void aSourceSuggestsEachPieceOnceBeforeAnyTwice() {
    open(BLOB, ALL);
    List<Remote> peers = IntStream.range(0, 3).mapToObj(i -> host.connect(i, BLOB, NONE)).toList();
    List<Integer> sent = new ArrayList<>();
    for (int round = 0; round < PIECES; round++) {
      for (Remote peer : peers) {
        List<Offer> offers = peer.all(Offer.class);
        peer.messages.clear();
        for (Offer offer : offers) {
          if (offer.suggestion() != Offer.NO_SUGGESTION) {
            List<Integer> pieces =
                range(offer.suggestion(), offer.suggestion() + offer.slots()).stream()
                    .boxed()
                    .toList();
            pieces = pieces.stream().filter(piece -> !peer.pieces.contains(piece)).toList();
            peer.say(new Request(pieces));
            sent.addAll(pieces);
            pieces.forEach(peer.session::pieceSent);
          }
        }
      }
    }
    assertThat(sent.subList(0, PIECES)).doesNotHaveDuplicates();
  }

  @Test
  void reportsNewPiecesInBatches() {
    open(BLOB, NONE);
    Remote source = host.connect(1, BLOB, ALL);
    Remote other = host.connect(2, BLOB, ALL);
    for (int i = 0; i < PIECES; i++) {
      source.deliver(source.offer(1).get(0), true);
    }
    assertThat(other.all(Have.class)).map(have -> have.pieces().size()).containsExactly(32, 8);
    assertThat(host.events).containsExactly("completed");
    assertThat(source.closed && other.closed).as("complete nodes disconnect").isTrue();
  }

  @Test
  void anOverduePieceIsRequestedAgainAndCompletesOnce() {
    open(BLOB, range(1, PIECES));
    Remote slow = host.connect(1, BLOB, range(0, 1));
    Remote fast = host.connect(2, BLOB, range(0, 1));
    assertThat(slow.offer(1)).containsExactly(0);
    assertThat(fast.offer(1)).isEmpty();

    host.advance(ofSeconds(2));

    assertThat(fast.all(Have.class)).as("the invitation").hasSize(1);
    assertThat(fast.offer(1)).containsExactly(0);
    fast.deliver(0, true);
    slow.deliver(0, true);
    assertThat(host.events).containsExactly("completed");
  }

  @Test
  void aPeerThatIgnoresAnOfferDoesNotBlockOthers() {
    open(BLOB, ALL);
    Remote mute = host.connect(1, BLOB, NONE);
    host.advance(ofSeconds(3));
    assertThat(host.connect(2, BLOB, NONE).all(Offer.class)).isNotEmpty();
    assertThat(mute.all(Offer.class)).hasSize(1);
  }

  @Test
  void aTransferTimesOutOnlyWithoutProgress() {
    open(BLOB, NONE);
    Remote source = host.connect(1, BLOB, ALL);
    source.session.pieceStarted(source.offer(1).get(0));
    for (int i = 0; i < 5; i++) {
      source.pieceBytes += 20_000;
      host.advance(ofSeconds(20));
    }
    assertThat(source.closed).isFalse();
    assertThat(host.events).isEmpty();

    host.advance(ofSeconds(12));

    assertThat(source.closed).isTrue();
  }

  @Test
  void aCorruptPieceBansItsSenderForAWhile() {
    open(BLOB, NONE);
    Remote source = host.connect(1, BLOB, ALL);
    int piece = source.offer(1).get(0);
    source.deliver(piece, false);

    assertThat(source.messages).endsWith(new Corrupt(piece));
    assertThat(source.closed).isTrue();
    assertThat(host.connect(1, BLOB, ALL).closed).isTrue();
    host.swarms.addPeers(BLOB, List.of(peer(1)));
    assertThat(host.dialled).isEmpty();

    host.advance(ofSeconds(30));
    assertThat(host.connect(1, BLOB, ALL).closed).isFalse();
    host.advance(ofSeconds(31));
    assertThat(host.events)
        .singleElement()
        .asString()
        .contains("60 s", "40 of 40 pieces", "0 peers are connected", "1 have been banned");
  }

  @Test
  void corruptStoredPieceIsWithdrawnAndFetchedAgain() {
    open(BLOB, ALL);
    Remote bystander = host.connect(1, BLOB, NONE);
    host.connect(2, BLOB, NONE).say(new Corrupt(7));
    host.swarms.pieceLost(BLOB, 7);
    assertThat(bystander.closed).isTrue();

    Remote holder = host.connect(3, BLOB, ALL);
    assertThat(BitSet.valueOf(holder.last(Hello.class).pieces().array()).get(7)).isFalse();
    assertThat(holder.offer(4)).containsExactly(7);
    holder.deliver(7, true);
    assertThat(host.events).containsExactly("verify 7", "completed");
  }

  static Stream<SwarmMessage> violations() {
    return Stream.of(
        new Hello(1, BLOB, Bytes.EMPTY),
        new Have(List.of(-1)),
        new Have(List.of(PIECES)),
        new Have(Collections.nCopies(PIECES + 1, 3)),
        new Request(List.of(-1)),
        new Request(List.of(Integer.MAX_VALUE)),
        new Request(List.of(30)),
        new Request(List.of(1, 1)),
        new Request(List.of(0, 1, 2, 3, 4, 5, 6)),
        new Corrupt(-1));
  }

  @ParameterizedTest
  @MethodSource("violations")
  void aProtocolViolationBansThePeer(SwarmMessage message) {
    open(BLOB, range(0, 20));
    Remote hostile = host.connect(1, BLOB, NONE);
    hostile.say(message);
    assertThat(hostile.closed).isTrue();
    assertThat(host.connect(1, BLOB, NONE).closed).isTrue();
    assertThat(hostile.pieces).hasSizeLessThan(7).allMatch(piece -> piece >= 0 && piece < 20);
  }

  @Test
  void closesConnectionOnUnsolicitedPieceOrInvalidRequest() {
    open(BLOB, NONE);
    Remote pusher = host.connect(1, BLOB, ALL);
    assertThat(pusher.session.pieceStarted(3)).isEmpty();
    Remote requester = host.connect(2, BLOB, NONE);
    requester.say(new Request(List.of()));
    Remote tooLong = host.connect(3, BLOB, range(0, PIECES + 1));
    Remote unknown = host.connect(4, blob(2), NONE);
    assertThat(List.of(pusher, requester, tooLong, unknown)).allMatch(remote -> remote.closed);
  }

  @Test
  void idlePeersLoseTheirSlots() {
    open(BLOB, NONE);
    List<Remote> liars = IntStream.range(0, 4).mapToObj(i -> host.connect(i, BLOB, ALL)).toList();
    Remote nameless = host.connectSilently(7);
    assertThat(host.connect(5, BLOB, ALL).closed).isTrue();

    host.advance(ofSeconds(2));
    assertThat(host.connect(5, BLOB, ALL).closed).isFalse();
    assertThat(liars).filteredOn(liar -> liar.closed).hasSize(1);

    host.advance(ofSeconds(9));
    assertThat(liars).allMatch(liar -> liar.closed);
    assertThat(nameless.closed).isTrue();
  }

  @Test
  void nodeAtConnectionLimitAdmitsNewPeerAfterTimeSlice() {
    open(BLOB, NONE);
    List<Remote> busy = IntStream.range(0, 4).mapToObj(i -> host.connect(i, BLOB, ALL)).toList();
    for (Remote peer : busy) {
      peer.deliver(peer.offer(1).get(0), true);
      peer.offer(1);
    }
    host.advance(ofSeconds(19));
    assertThat(host.connect(5, BLOB, NONE).closed).isTrue();
    host.advance(ofSeconds(2));
    assertThat(host.connect(5, BLOB, NONE).closed).isFalse();
  }

  @Test
  void aNewBlobTakesItsShareOfTheConnections() {
    for (int blob = 1; blob <= 3; blob++) {
      open(blob(blob), NONE);
      for (int peer = 0; peer < 5; peer++) {
        host.connect(peer, blob(blob), ALL);
      }
    }
    assertThat(Stream.of(1, 2, 3).map(blob -> host.swarms.peers(blob(blob)))).containsOnly(2);
  }

  @Test
  void simultaneousDialsKeepTheConnectionOfTheLowerId() {
    open(BLOB, NONE);
    host.swarms.addPeers(BLOB, List.of());
    host.swarms.addPeers(BLOB, List.of(peer(1), peer(900)));

    assertThat(host.connect(1, BLOB, ALL).closed).isFalse();
    assertThat(host.connect(900, BLOB, ALL).closed).isTrue();
    host.dialled.forEach(remote -> remote.session.connected(remote));
    assertThat(host.dialled).map(remote -> remote.closed).containsExactly(true, false);
  }

  @Test
  void anIdleCopyOnlyAnnouncesAndClosingCancelsAllTimers() {
    host.swarms.open(blob(0), 0, 1 << 14, NONE);
    host.advance(ofSeconds(290));
    assertThat(host.announcements).isBetween(7, 21);
    assertThat(host.events).isEmpty();

    open(BLOB, range(0, 20));
    Remote peer = host.connect(1, BLOB, range(20, PIECES));
    peer.offer(2);
    host.swarms.close();
    assertThat(peer.closed).isTrue();
    assertThat(host.timers).isEmpty();
  }
}
