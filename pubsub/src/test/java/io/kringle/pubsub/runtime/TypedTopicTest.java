package io.kringle.pubsub.runtime;

import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleTopic;
import io.kringle.SubscribeOptions;
import io.kringle.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics whose messages are objects. */
@Tag("long")
final class TypedTopicTest {
  private static Kringle node;

  private record Photo(String name, int width) {}

  /** Contains itself, as Jackson sees it. */
  static final class Endless {
    public Endless getSelf() {
      return this;
    }
  }

  @BeforeAll
  static void start() {
    node = Kringle.builder().startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void publishText(String topic, String text) {
    join(node.topics().publish(topic, text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void deliversTypedMessagesAndSkipsUndecodableOnesIfGapsAreAllowed() throws InterruptedException {
    KringleTopic<Photo> photos = node.topics().topic("photos", Photo.class);
    BlockingQueue<Photo> received = new LinkedBlockingQueue<>();
    BlockingQueue<Long> numbers = new LinkedBlockingQueue<>();
    SubscribeOptions lenient = SubscribeOptions.DEFAULT.allowGaps();
    join(photos.subscribe((photo, _) -> received.add(photo), lenient));
    join(photos.subscribe((_, message) -> numbers.add(message.sequence()), lenient));

    join(photos.publish(new Photo("cat", 640)));
    publishText("photos", "no photo");
    publishText("photos", "{\"name\":\"dog\",\"ofALaterVersion\":true}");
    long number = join(photos.publishOnce("once", new Photo("cow", 1))).sequence();
    assertThat(join(photos.publishOnce("once", new Photo("cow", 1))).sequence()).isEqualTo(number);

    assertThat(Await.next(received)).isEqualTo(new Photo("cat", 640));
    assertThat(Await.next(received)).isEqualTo(new Photo("dog", 0));
    assertThat(Await.next(received)).isEqualTo(new Photo("cow", 1));
    assertThat(Await.next(numbers)).isEqualTo(1);
    assertThat(Await.next(numbers)).isEqualTo(3);
  }

  @Test
  void groupDeadLettersUndecodableMessage() throws InterruptedException {
    BlockingQueue<Photo> received = new LinkedBlockingQueue<>();
    GroupOptions options = GroupOptions.DEFAULT.maxAttempts(2).retryDelay(Duration.ofMillis(1));
    GroupMembership member =
        join(
            node.topics()
                .topic("jobs", Photo.class)
                .join("crew", (photo, message) -> received.add(photo), options));
    publishText("jobs", "[]");
    publishText("jobs", "{}");

    assertThat(Await.next(received)).isEqualTo(new Photo(null, 0));
    Await.await().until(() -> !join(node.topics().deadLetters("jobs", "crew", 0)).isEmpty());
    join(member.leave());
  }

  @Test
  void nullThrowsAndAnUnserializableMessageFailsTheFuture() {
    assertThatThrownBy(() -> node.topics().topic("t", Photo.class).publish(null))
        .isInstanceOf(NullPointerException.class);
    assertThatThrownBy(node.topics().topic("t", Endless.class).publish(new Endless())::await)
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.INVALID));
  }
}
