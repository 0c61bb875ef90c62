package io.kringle.pubsub.protocol.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.pubsub.messages.MessageId;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory by which repetitions are recognised. */
class SeenMessagesTest {
  private static final Duration KEEP = Duration.ofSeconds(10);
  private static final long LONG_AGO = Long.MAX_VALUE - 5;

  private final List<String> forgotten = new ArrayList<>();
  private final SeenMessages<String> remembered = new SeenMessages<>(3, LONG_AGO, forgotten::add);

  private static MessageId id(int number) {
    return new MessageId(Id.ZERO, 1, number);
  }

  private void add(int number, Duration keep, long at) {
    remembered.add(id(number), "value " + number, keep, LONG_AGO + at);
    remembered.checkInvariants();
  }

  @Test
  void findsMessageIdUntilItExpires() {
    add(1, KEEP, 0);
    assertThat(remembered.find(id(1), LONG_AGO + KEEP.toNanos())).contains("value 1");
    assertThat(remembered.find(id(2), LONG_AGO)).isEmpty();
    assertThat(remembered.find(id(1), LONG_AGO + KEEP.toNanos() + 1)).isEmpty();
    assertThat(forgotten).containsExactly("value 1");
  }

  @Test
  void fullTableEvictsNothingBeforeExpiry() {
    add(1, KEEP, 0);
    add(2, KEEP.dividedBy(2), 0);
    add(3, KEEP, 0);
    assertThat(remembered.hasCapacity(LONG_AGO + 1)).isFalse();
    assertThatThrownBy(() -> add(4, KEEP, 1)).isInstanceOf(IllegalStateException.class);
    assertThat(remembered.find(id(1), LONG_AGO + 1)).isPresent();
    assertThat(remembered.hasCapacity(LONG_AGO + KEEP.dividedBy(2).toNanos() + 1)).isTrue();
    assertThat(forgotten).containsExactly("value 2");
  }

  @Test
  void expiredIdIsRecognizedUntilNewerIdsDisplaceIt() {
    long day = Duration.ofDays(1).toNanos();
    add(1, KEEP, 0);
    assertThat(remembered.isPast(id(1), LONG_AGO)).isFalse();
    add(2, KEEP, day);
    add(3, KEEP, day);
    add(4, KEEP, 2 * day);
    assertThat(remembered.isPast(id(1), LONG_AGO + 2 * day)).isTrue();

    assertThat(remembered.isPast(id(1), LONG_AGO + 3 * day)).isFalse();
    assertThat(remembered.isPast(id(2), LONG_AGO + 3 * day)).isTrue();
  }

  @Test
  void addingSameIdTwiceThrows() {
    add(1, KEEP, 0);
    assertThatThrownBy(() -> add(1, KEEP, 1)).isInstanceOf(IllegalStateException.class);
  }
}
