package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.ScheduleMessage;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.origin.Producer;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InvalidRequestsTest {
  private final Cluster cluster = new Cluster(1, 1);
  private final Cluster.Node node = cluster.nodes.get(0);

  @ParameterizedTest
  @CsvSource({
    "1, 1, 0",
    "1, 1, -1",
    "1, 1, 9223372036854775807",
    "0, 1, 1000",
    "1, -1, 1000",
    "1, 2147483647, 5"
  })
  void limitsThatTheApiRefusesCannotBeDecoded(int running, int starts, long period) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new QueueItem.Limits(running, starts, period, UnknownFields.NONE));
  }

  @Test
  void neitherTheBodyNorUnknownFieldsMakeATaskLarge() {
    Bytes large = Bytes.of(new byte[KringleQueue.MAX_TASK_BYTES + 1]);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Producer.task(large, TaskOptions.DEFAULT));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new QueueItem.Retries(1, 1, 1, 0, new UnknownFields(List.of(large))));
  }

  @Test
  void aPartitionRejectsTheNameOfAnotherQueue() {
    assertRejected(
        new QueueMessage.SetLimits(
            "other", QueueItem.Limits.of(QueueLimits.NONE.withMaxRunning(1))));
    QueueStatus status =
        cluster.await(node.<QueueStatus>call(done -> node.tasks.status(Cluster.QUEUE, done)));
    assertThat(status.limits()).isEqualTo(QueueLimits.NONE);
  }

  @Test
  void aScheduleRejectsATaskWithALane() {
    TaskMessage.NewTask task = Producer.task(Bytes.EMPTY, TaskOptions.DEFAULT.lane("lane"));
    assertRejected(
        new ScheduleMessage.PutSchedule(Cluster.QUEUE, "name", "every 1s", 1, false, task));
  }

  private void assertRejected(Message request) {
    Cluster.Answer<Message> answer =
        node.call(done ->
            node.mine.request(
                Partitions.collection(Cluster.QUEUE, 0),
                request,
                RequestOptions.within(QueueFixture.LONG),
                done));
    cluster.run(answer::isThere, QueueFixture.LONG);
    assertThat(answer.result())
        .isInstanceOfSatisfying(
            Result.Failed.class,
            failed -> assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.INVALID));
  }
}
