package io.kringle.node.permissions;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.node.permissions.GuardedRing.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.common.access.Grant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client replaces its token while it is subscribed to a topic. */
class ReplacedTokenTest {
  private static final String TOPIC = "secret";
  private static final Duration SOON = Duration.ofSeconds(2);

  private final GuardedRing ring = new GuardedRing();
  private final Kringle client = ring.client(grant(READ, ""));
  private final List<TopicMessage> received = new ArrayList<>();
  private final List<KringleException> endings = new ArrayList<>();

  @BeforeEach
  void subscribe() {
    TopicHandler handler =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {
            received.add(message);
          }

          @Override
          public void ended(KringleException reason) {
            endings.add(reason);
          }
        };
    ring.get(client.topics().subscribe(TOPIC, handler));
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private void publish() {
    ring.get(ring.member().topics().publish(TOPIC, "news"));
    ring.run(SOON);
  }

  @Test
  void aSubscriptionEndsIfTheNewTokenDoesNotPermitIt() {
    ring.setGrant(client, grant(READ, "own-"));
    ring.run(SOON);
    publish();

    assertThat(received).isEmpty();
    assertThat(endings).hasSize(1);
    assertThat(endings.get(0).kind()).isEqualTo(KringleException.Kind.PERMISSION_DENIED);
    assertThat(endings.get(0)).hasMessageContaining("'own-', not 'secret'");
  }

  @Test
  void aMembershipEndsOnlyIfTheNewTokenDoesNotPermitIt() {
    Kringle worker = ring.client(grant(WORK, ""));
    var member = ring.get(worker.topics().join(TOPIC, "all", _ -> {}, GroupOptions.DEFAULT));
    ring.setGrant(worker, Grant.NOTHING);
    ring.run(SOON);
    ring.setGrant(worker, grant(WORK, TOPIC));
    ring.run(SOON);
    assertThat(member.ended().toCompletableFuture()).isNotDone();

    ring.setGrant(worker, grant(READ, ""));

    assertThatThrownBy(() -> ring.get(member.ended()))
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.PERMISSION_DENIED);
  }

  @Test
  void aSubscriptionSurvivesTheReconnectionWithAnotherSufficientToken() {
    ring.setGrant(client, Grant.NOTHING);
    ring.run(SOON);
    ring.setGrant(client, grant(WORK, TOPIC));
    ring.run(SOON);
    publish();

    assertThat(received).hasSize(1);
    assertThat(endings).isEmpty();
  }
}
