package io.kringle.tasks.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each message and item of the queues has a number of this layer. */
class TaskWireNumbersTest {
  /** They are parts of others. */
  private static final List<Class<?>> PARTS =
      List.of(
          TaskMessage.NewTask.class,
          TaskMessage.Accepted.class,
          TaskMessage.Assignment.class,
          TaskMessage.AttemptResult.class,
          TaskMessage.TaskInfo.class,
          ScheduleMessage.ScheduleInfo.class,
          QueueItem.Starts.class,
          TaskMessage.KeyInBatch.class,
          TaskItem.History.class);

  @Test
  void everyMessageHasWireNumberInTaskRange() {
    Schema schema = new Schema();
    TaskWireNumbers.register(schema);
    Set<Class<?>> expected = new LinkedHashSet<>(PARTS);
    expected.addAll(List.of(TaskMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(QueueMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(ScheduleMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(TaskItem.class.getPermittedSubclasses()));
    expected.addAll(List.of(QueueItem.class.getPermittedSubclasses()));

    assertThat(new LinkedHashSet<Class<?>>(schema.types().values())).isEqualTo(expected);
    assertThat(schema.types().keySet())
        .allMatch(number -> (number >= 350 && number < 450) || number == 455);
  }
}
