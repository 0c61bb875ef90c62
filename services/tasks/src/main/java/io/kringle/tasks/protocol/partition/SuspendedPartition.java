package io.kringle.tasks.protocol.partition;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.replication.service.StoredItems;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/** Reads what is still readable of a task queue's partition whose code has thrown an exception. */
public record SuspendedPartition(StoredItems items) {
  private Optional<QueueItem.Metadata> metadata() {
    return items
        .get(PartitionKeys.METADATA)
        .flatMap(item -> item.salvage(QueueItem.Metadata.class));
  }

  /** Returns the name of the queue, if it is known. */
  public Optional<String> queue() {
    return metadata().map(QueueItem.Metadata::queue).filter(Names::isName);
  }

  /** Names the partition for the operator. */
  public String describe() {
    return queue()
        .map(queue ->
            "queue '%s' (partition %d)"
                .formatted(queue, Partitions.ofCollection(queue, items.id())))
        .orElse("a partition of a queue");
  }

  /**
   * Returns the metadata of an empty partition. The layout keeps the other partitions reachable,
   * and the sequence prevents the reuse of task ids.
   */
  public Map<String, Message> remainder() {
    return metadata()
        .map(old ->
            old.stamped(plausible(old.sequence()), plausible(old.time()), plausible(old.ahead())))
        .map(old -> old.deleted(old.layout()).named(queue().orElse("")))
        .map(empty -> Collections.<String, Message>singletonMap(PartitionKeys.METADATA, empty))
        .orElseGet(Collections::emptyMap);
  }

  /** A number near its maximum is damage, and would suspend the empty partition again. */
  private static long plausible(long number) {
    return number > Ranges.MAX_NUMBER / 2 ? 0 : number;
  }
}
