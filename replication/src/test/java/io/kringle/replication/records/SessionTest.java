package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.replication.Write;
import io.kringle.replication.context.Callers;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a node says of its earlier writes. */
final class SessionTest {
  private final Session session = new Session(7, new Callers());

  private RecordMessage.WriteRequest begin() {
    return session.begin(
        new Write("k", WriteCondition.NONE, Optional.empty()), Optional.empty(), 0);
  }

  @Test
  void completionWatermarkNeverPassesPendingWrite() {
    RecordMessage.WriteRequest first = begin();
    RecordMessage.WriteRequest second = begin();
    session.end(second);
    assertThat(begin().endedBefore()).isEqualTo(first.op().counter());

    session.end(first);
    RecordMessage.WriteRequest fourth = begin();
    assertThat(fourth.endedBefore()).as("the third waits").isEqualTo(second.op().counter() + 1);
    assertThat(fourth.op().counter()).isEqualTo(3);
  }

  @Test
  void onlyPendingWriteMarksAllEarlierWritesCompleted() {
    session.end(begin());
    session.end(begin());
    RecordMessage.WriteRequest third = begin();
    assertThat(third.endedBefore()).isEqualTo(third.op().counter());
  }
}
