package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import java.util.SplittableRandom;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Other nodes can hand on where a node is, and can change nothing of it. */
class AddressSignaturesTest {
  private static final ProofOfWork ASKED = new ProofOfWork(4);
  private static final AddressSignatures NODE = node(new Endpoint("203.0.113.7", 7400), 3, 1_000);
  private static final SignedPeer SIGNED = NODE.own();

  private static AddressSignatures node(Endpoint at, long incarnation, long since) {
    SigningKey key = SigningKey.create();
    long nonce = 1;
    while (!ASKED.isValid(key, nonce)) {
      nonce++;
    }
    Peer self = new Peer(ProofOfWork.id(key, nonce), at, incarnation);
    return new AddressSignatures(key, nonce, ASKED, self, since);
  }

  private static boolean isSigned(Peer peer, long since, byte[] proof) {
    return NODE.isSigned(new SignedPeer(peer, since, Bytes.of(proof)));
  }

  @Property(tries = 50)
  void addressSignedByNodeVerifiesOnOtherNodes(
      @ForAll @IntRange(min = 1, max = 65_535) int port,
      @ForAll long incarnation,
      @ForAll long since) {
    SignedPeer own = node(new Endpoint("2001:db8::7", port), incarnation, since).own();

    assertThat(NODE.isSigned(own)).isTrue();
  }

  @Property(tries = 500)
  void aChangedByteOfTheProofIsRefused(
      @ForAll @IntRange(max = 103) int at, @ForAll @IntRange(min = 1, max = 255) int change) {
    byte[] proof = SIGNED.proof().array().clone();
    proof[at] ^= (byte) change;

    assertThat(isSigned(SIGNED.peer(), SIGNED.since(), proof)).isFalse();
  }

  @Property(tries = 100)
  void aChangedFieldIsRefused(
      @ForAll @IntRange(min = 1, max = 65_535) int port,
      @ForAll @IntRange(max = 255) int host,
      @ForAll long number,
      @ForAll @Size(Id.BYTES) byte[] id) {
    Peer peer = SIGNED.peer();
    Endpoint at = peer.endpoint();
    Endpoint moved = new Endpoint("203.0.113." + host, port);
    byte[] proof = SIGNED.proof().array();

    assertThat(isSigned(new Peer(peer.id(), moved, peer.incarnation()), SIGNED.since(), proof))
        .isEqualTo(moved.equals(at));
    assertThat(isSigned(new Peer(peer.id(), at, number), SIGNED.since(), proof))
        .isEqualTo(number == peer.incarnation());
    assertThat(isSigned(peer, number, proof)).isEqualTo(number == SIGNED.since());
    assertThat(
            isSigned(new Peer(Id.fromBytes(id, 0), at, peer.incarnation()), SIGNED.since(), proof))
        .isFalse();
  }

  @Property(tries = 500)
  void aHostileProofIsRefusedWithoutAnException(@ForAll @Size(max = 256) byte[] proof) {
    assertThat(isSigned(SIGNED.peer(), SIGNED.since(), proof)).isFalse();
  }

  /** Of the right length, so that its key is looked at. */
  @Property(tries = 500)
  void aMalformedKeyIsRefusedWithoutAnException(@ForAll @Size(104) byte[] proof) {
    assertThat(isSigned(SIGNED.peer(), SIGNED.since(), proof)).isFalse();
  }

  @Example
  void aHostNameIsRefused() {
    assertThat(NODE.isSigned(node(new Endpoint("node.example", 7400), 1, 1).own())).isFalse();
  }

  @Example
  void secretIsNotPredictableFromSeededRandom() {
    assertThat(NODE.secret(new SplittableRandom(1)))
        .isNotEqualTo(new SplittableRandom(1).nextLong());
  }

  @Property(tries = 20)
  void rejectsIdWithInsufficientProofOfWork(@ForAll @IntRange(min = 1, max = 1000) int nonce) {
    SigningKey key = SigningKey.create();
    Peer peer = new Peer(ProofOfWork.id(key, nonce), SIGNED.peer().endpoint(), 1);
    SignedPeer cheap = new AddressSignatures(key, nonce, ASKED, peer, 1).own();

    assertThat(NODE.isSigned(cheap)).isEqualTo(ASKED.isValid(key, nonce));
  }
}
