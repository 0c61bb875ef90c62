package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.DataReply.ReadReply;
import io.kringle.replication.records.RecordMessage.ReadAllReply;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReadAllReplyTest {
  private static final ReadReply ABSENT =
      new ReadReply(0, Optional.empty(), Optional.empty(), Optional.empty(), 0);

  @Test
  void acceptsAscendingPositionsOfTheRequest() {
    assertThat(found(0, 2).fits(3)).isTrue();
  }

  @Test
  void rejectsPositionsOutsideTheRequest() {
    assertThat(found(3).fits(3)).isFalse();
    assertThat(found(Integer.MAX_VALUE).fits(3)).isFalse();
    assertThat(found(Integer.MAX_VALUE, 0).fits(3)).isFalse();
  }

  @Test
  void rejectsRepeatedAndDescendingPositions() {
    assertThat(found(1, 1).fits(3)).isFalse();
    assertThat(found(1, 0).fits(3)).isFalse();
  }

  private static ReadAllReply found(int... positions) {
    List<ReadAllReply.At> found =
        IntStream.of(positions).mapToObj(at -> new ReadAllReply.At(at, ABSENT)).toList();
    return new ReadAllReply(found, false, List.of());
  }
}
