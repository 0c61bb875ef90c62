package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.fixtures.Stranger;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.testkit.Await;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ring without an admission: five nodes with ids that have cost work, and some without. */
@Tag("long")
class PublicRingTest {
  private static final ProofOfWork ASKED = new ProofOfWork(8);
  private static final List<Kringle> NODES = new ArrayList<>();

  @TempDir private static Path temporary;

  @BeforeAll
  static void startFive() {
    for (int i = 0; i < 5; i++) {
      KringleBuilder builder = inPublic();
      NODES.add((i == 0 ? builder : builder.seeds(NODES.get(0).endpoint())).startAndWait());
    }
    Await.await()
        .until(() -> Await.join(NODES.get(0).members().list(Await.LIMIT)).reports().size() == 5);
  }

  @AfterAll
  static void closeAll() {
    NODES.forEach(Kringle::close);
  }

  private static KringleBuilder inPublic() {
    return Kringle.builder()
        .set("security.mode", "public")
        .set("security.id-work", ASKED.bits())
        .set("restarts", 0);
  }

  @Test
  void everyNodeReadsWhatAnotherHasStored() {
    for (int i = 0; i < 25; i++) {
      Await.join(NODES.get(i % 5).store().put("key " + i, "value " + i));
    }
    for (int i = 0; i < 25; i++) {
      assertThat(Await.join(NODES.get((i + 1) % 5).store().get("key " + i)).text())
          .contains("value " + i);
    }
  }

  @Test
  void serviceCanBeCalledOnEveryNode() {
    for (Kringle node : NODES) {
      node.services().service("who").handle((request, context) -> node.id().getBytes(UTF_8));
    }
    for (Kringle node : NODES) {
      byte[] answer =
          Await.join(NODES.get(1).services().askId(node.id(), "who", new byte[0], Await.LIMIT));
      assertThat(answer).asString().isEqualTo(node.id());
    }
  }

  /** A data directory whose key gets an id with too little work by the first nonce. */
  private static Path idle() {
    for (int i = 0; ; i++) {
      Path data = temporary.resolve("idle-" + i);
      if (!ASKED.isValid(NodeKeyFile.readOrCreate(data), 1)) {
        return data;
      }
    }
  }

  @Test
  void refusesNodeWithInsufficientProofOfWork() {
    KringleBuilder idle =
        inPublic().set("security.id-work", 0).data(idle()).seeds(NODES.get(0).endpoint());

    assertThatThrownBy(idle::startAndWait)
        .hasMessageContaining("bits of proof of work, but this ring requires 8");
  }

  @Test
  void refusesNodeWithoutProofOfWork() {
    KringleBuilder open = Kringle.builder().seeds(NODES.get(0).endpoint());

    assertThatThrownBy(open::startAndWait)
        .hasMessageContaining("in a public ring each node must prove");
  }

  @Test
  void aNodeJoinsWithTheIdOfItsProofOfWork() {
    Path data = temporary.resolve("worked");
    try (Kringle first = inPublic().startAndWait();
        Kringle node = inPublic().data(data).seeds(first.endpoint()).startAndWait()) {
      SigningKey key = NodeKeyFile.readOrCreate(data);
      long nonce =
          LongStream.iterate(1, next -> next + 1)
              .filter(each ->
                  ProofOfWork.id(key, each).toString().equals(node.id()) || each == 1_000_000)
              .findFirst()
              .orElseThrow();
      assertThat(ProofOfWork.id(key, nonce)).hasToString(node.id());
    }
  }

  private static String answerTo(Socket socket, String claimed) throws IOException {
    try (Stranger stranger = Stranger.talkingAtOnce(socket, Id.ofHex(claimed), List.of())) {
      stranger.readAnswer();
      return "accepted";
    } catch (IOException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  @Test
  void refusesNodeThatClaimsIdOfAnotherNode() throws IOException, InterruptedException {
    SigningKey key = SigningKey.create();
    Credentials own = Credentials.withProofOfWork(key, ASKED.search(key, tried -> {}), ASKED);
    PeerAuthenticator thief = new PeerAuthenticator(Mode.PUBLIC, () -> own, InstantSource.system());
    Endpoint target = Endpoint.parse(NODES.get(0).endpoint());

    assertThat(
            answerTo(
                thief.tls().getSocketFactory().createSocket(target.host(), target.port()),
                NODES.get(1).id()))
        .contains("the peer claims to be node " + NODES.get(1).id());
    assertThat(answerTo(new Socket(target.host(), target.port()), NODES.get(1).id()))
        .contains("rejected an unencrypted connection");
  }
}
