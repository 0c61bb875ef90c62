package io.kringle.pubsub.protocol.admin;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.IndexPage;
import io.kringle.pubsub.messages.IndexMessage.IndexUpdated;
import io.kringle.pubsub.messages.IndexMessage.ReadIndex;
import io.kringle.pubsub.messages.IndexMessage.UpdateIndex;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.KeyScan;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.EncodedItem;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceHost;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Serves reads and updates of the index of topic and consumer names ({@link TopicIndex}), on the
 * node that leads it. It keeps no state in memory.
 */
record IndexLeader(ServiceContext context, Runnable onGroupUpdate) implements ServiceState {
  /** More than a page of entries with the longest names. */
  private static final int READ_BYTES = 512 << 10;

  private static final int FIRST_READ_BYTES = 2 << 10;

  static ReplicatedService<IndexLeader> start(ServiceHost host, Runnable onGroupUpdate) {
    return ReplicatedService.of(TopicIndex.KIND, context -> new IndexLeader(context, onGroupUpdate))
        .idempotent(UpdateIndex.class, IndexLeader::update)
        .query(ReadIndex.class, IndexLeader::page)
        .query(IndexMessage.ReadConsumers.class, (leader, read) -> leader.page(consumers(read)))
        .prefetch(context -> context.stored().page("", READ_BYTES), IndexLeader::prefetchItem)
        .describedAs(items ->
            items.id().equals(TopicIndex.TOPICS)
                ? "the list of topics"
                : "the list of topic consumers")
        .start(host);
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    prefetchItem(request, items);
    asRead(request).ifPresent(this::find);
  }

  /** Names the item whose key follows from the request alone. */
  private static void prefetchItem(LeaderRequest<?> request, ItemPrefetcher items) {
    if (request instanceof UpdateIndex update) {
      items.item(TopicIndex.key(update.entry()));
    }
    asRead(request).map(ReadIndex::prefix).filter(key -> !key.isEmpty()).ifPresent(items::item);
  }

  private static Optional<ReadIndex> asRead(LeaderRequest<?> request) {
    if (request instanceof IndexMessage.ReadConsumers read) {
      return Optional.of(consumers(read));
    }
    return request instanceof ReadIndex read ? Optional.of(read) : Optional.empty();
  }

  private static ReadIndex consumers(IndexMessage.ReadConsumers read) {
    return new ReadIndex(Id.ofKey(read.topic()).toString(), read.after());
  }

  private Result<IndexUpdated> update(UpdateIndex update) {
    IndexEntry entry = update.entry();
    if (!context.id().equals(TopicIndex.collection(entry))
        || (entry.kind() == IndexMessage.Kind.TOPIC && !update.present())) {
      return Result.failed(Failure.Kind.INVALID, "the list of topics accepts no such update");
    }
    if (entry.kind() == IndexMessage.Kind.GROUP) {
      onGroupUpdate.run();
    }

    String key = TopicIndex.key(entry);
    if (context.items().find(IndexEntry.class, key).isPresent() == update.present()) {
      return Result.ok(new IndexUpdated());
    }
    CollectionView.WriteBatch batch = context.items().batch();
    if (update.present()) {
      batch.put(key, entry);
      batch.markAddsStoredData();
    } else {
      batch.remove(key);
    }
    return context.items().change(batch, new IndexUpdated());
  }

  /** Skips an entry that a later release has written in a form that is unknown here. */
  private Result<IndexPage> page(ReadIndex read) {
    List<EncodedItem> found = find(read);
    int size = IndexMessage.PAGE_SIZE;
    return Result.ok(
        new IndexPage(
            found.stream().limit(size).flatMap(it -> it.read(IndexEntry.class).stream()).toList(),
            found.size() > size ? found.get(size - 1).key() : ""));
  }

  private List<EncodedItem> find(ReadIndex read) {
    List<EncodedItem> found = new ArrayList<>();
    String after = read.after();
    // From an earlier key on, the read would end at a name outside the prefix, and so reveal it.
    if (KeyScan.ORDER.compare(after, read.prefix()) < 0) {
      after = read.prefix();
      context.stored().get(after).ifPresent(found::add);
    }
    // Most prefixes match few entries, so start with a small read.
    for (int bytes : new int[] {FIRST_READ_BYTES, READ_BYTES}) {
      List<EncodedItem> items = context.stored().page(after, bytes);
      List<EncodedItem> matching =
          items.stream().takeWhile(item -> item.key().startsWith(read.prefix())).toList();
      found.addAll(matching);
      if (items.isEmpty() || matching.size() < items.size()) {
        break;
      }
      after = items.getLast().key();
    }
    return found;
  }
}
