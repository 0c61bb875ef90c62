package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches that take several requests, some of which are refused. */
class EnqueueAllTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("integration")
  void aBatchKeepsItsOrderWhenFailedTasksAreRetried(long seed) {
    QueueFixture fixture = new QueueFixture(seed, 4);
    fixture.cluster.collections.refusals = 0.5;
    List<TaskRequest<Bytes>> left =
        IntStream.range(0, 2_000)
            .mapToObj(i -> new TaskRequest<>(Bytes.utf8("" + i), TaskOptions.DEFAULT))
            .toList();
    while (!left.isEmpty()) {
      List<TaskRequest<Bytes>> sent = left;
      List<Result<EnqueuedTask>> results =
          fixture.cluster.await(
              fixture
                  .node(0)
                  .call(done ->
                      fixture
                          .node(0)
                          .tasks
                          .enqueueAll(Cluster.QUEUE, sent, Optional.empty(), done)));
      left =
          IntStream.range(0, sent.size())
              .filter(i -> !results.get(i).isOk())
              .mapToObj(sent::get)
              .toList();
    }
    assertThat(fixture.cluster.collections.refused).isPositive();
    fixture.cluster.collections.refusals = 0;

    fixture.work(1, 100, QueueFixture::succeed);
    fixture.awaitRuns(2_000);
    assertThat(fixture.runs.stream().map(run -> run.body().toUtf8()).toList())
        .isEqualTo(IntStream.range(0, 2_000).mapToObj(i -> "" + i).toList());
  }
}
