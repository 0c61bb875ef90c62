package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SignedPeer;
import io.kringle.routing.messages.RoutingMessage.SignedNearestReply;
import io.kringle.routing.secure.AddressBook;
import io.kringle.routing.secure.AddressBook.Verdict;
import io.kringle.routing.secure.AddressSources;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is signed, what is not, and what checking it costs. */
class AddressBookTest {
  private static final Peer SELF = peer(0, "self");
  private static final Peer HONEST = peer(1, "honest");
  private static final Peer LIAR = peer(2, "liar");

  private int checks;

  private final AddressBook book =
      new AddressBook(
          Optional.of(
              new PeerSignatures() {
                @Override
                public SignedPeer own() {
                  return signed(SELF, 1);
                }

                @Override
                public boolean isSigned(SignedPeer peer) {
                  checks++;
                  return peer.proof().equals(signed(peer.peer(), 1).proof());
                }
              }));

  private static Peer peer(long id, String host) {
    return new Peer(Id.fromWords(id, 0, 0), new Endpoint(host, 1), 1);
  }

  private static SignedPeer signed(Peer peer, long since) {
    return new SignedPeer(peer, since, Bytes.utf8("good"));
  }

  private static SignedPeer forged(Peer peer) {
    return new SignedPeer(peer, 9, Bytes.utf8("bad"));
  }

  @Test
  void newerSignedAddressSupersedesOlderOne() {
    Peer before = peer(7, "before");
    Peer after = peer(7, "after");
    assertThat(book.check(signed(before, 1))).isEqualTo(Verdict.GOOD);
    assertThat(book.check(signed(after, 2))).isEqualTo(Verdict.GOOD);
    assertThat(book.check(signed(before, 1))).isEqualTo(Verdict.OUTDATED);
    assertThat(book.knows(before)).isFalse();
    SignedNearestReply answer = (SignedNearestReply) book.answer(3, List.of(before, after, HONEST));
    assertThat(answer.peers()).containsExactly(signed(after, 2));
  }

  @Test
  void anAddressIsCheckedOnceAndTheBookIsBounded() {
    for (int i = 0; i < AddressBook.MAX_ADDRESSES + 10; i++) {
      SignedPeer each = signed(peer(i, "host"), 1);
      book.check(each);
      book.check(each);
    }
    assertThat(checks).isEqualTo(AddressBook.MAX_ADDRESSES + 10);
    book.checkInvariants();
  }

  @Test
  void forgedAddressesCostOneVerificationAndDoNotHideRealOne() {
    AddressSources claims = new AddressSources(book);
    Peer first = peer(10, "first");
    for (int i = 0; i < 50; i++) {
      claims.add(LIAR, forged(peer(10 + i, "first")));
    }
    assertThat(claims.isVerified(first)).isFalse();
    assertThat(claims.isVerified(peer(11, "first"))).isFalse();
    assertThat(checks).isEqualTo(1);
    claims.add(HONEST, signed(first, 1));
    assertThat(claims.isVerified(first)).isTrue();
  }
}
