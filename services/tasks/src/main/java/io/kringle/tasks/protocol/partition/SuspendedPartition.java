package io.kringle.tasks.protocol.partition;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.List;
import java.util.Optional;

/** Reads what is still readable of a partition whose leader has failed. */
public record SuspendedPartition(CollectionContext node, Id collection) {
  private Optional<TaskItem.Metadata> metadata() {
    return node.collections()
        .item(collection, PartitionKeys.METADATA)
        .flatMap(value -> CollectionView.salvage(node.codec(), TaskItem.Metadata.class, value));
  }

  /** Returns the name of the queue, if it is known. */
  public Optional<String> queue() {
    return metadata().map(TaskItem.Metadata::queue).filter(Names::isName);
  }

  /** Names the partition for the operator. */
  public String describe() {
    return queue()
        .map(
            queue ->
                "queue '%s' (partition %d)"
                    .formatted(queue, Partitions.ofCollection(queue, collection)))
        .orElse("a partition of a queue");
  }

  /**
   * Returns the metadata of an empty partition. The layout keeps the other partitions reachable,
   * and the sequence prevents the reuse of task ids.
   */
  public List<ItemCollections.Item> remainder() {
    return metadata().stream()
        .map(old -> old.deleted(old.layout()).named(queue().orElse("")))
        .map(empty -> Bytes.of(node.codec().encode(empty)))
        .map(value -> new ItemCollections.Item(PartitionKeys.METADATA, value))
        .toList();
  }
}
