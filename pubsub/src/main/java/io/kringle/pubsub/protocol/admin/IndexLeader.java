package io.kringle.pubsub.protocol.admin;

import io.kringle.common.Bytes;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.IndexMessage.CountMembers;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.IndexPage;
import io.kringle.pubsub.messages.IndexMessage.IndexUpdated;
import io.kringle.pubsub.messages.IndexMessage.MemberCount;
import io.kringle.pubsub.messages.IndexMessage.ReadIndex;
import io.kringle.pubsub.messages.IndexMessage.UpdateIndex;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.service.CollectionView;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Serves reads and updates of the index of topic and consumer names ({@link TopicIndex}), on the
 * node that leads it. It keeps no state in memory.
 */
record IndexLeader(ItemCollections collections, Codec codec, ToIntFunction<GroupName> members)
    implements ItemCollections.Handler {
  private static final List<Class<? extends Message>> REQUEST_TYPES =
      List.of(UpdateIndex.class, ReadIndex.class, CountMembers.class);

  /** More than a page of entries with the longest names. */
  private static final int READ_BYTES = 512 << 10;

  private static final int FIRST_READ_BYTES = 2 << 10;

  @Override
  public List<Class<? extends Message>> requestTypes() {
    return REQUEST_TYPES;
  }

  @Override
  public String describe(Id collection) {
    return collection.equals(TopicIndex.TOPICS)
        ? "the list of topics"
        : "the list of topic consumers";
  }

  @Override
  public void onRequest(Id collection, Message request, Consumer<Message> answer) {
    if (request instanceof UpdateIndex update
        && collection.equals(TopicIndex.collection(update.entry()))) {
      update(collection, update, answer);
    } else if (request instanceof ReadIndex read) {
      answer.accept(page(collection, read));
    } else if (request instanceof CountMembers count) {
      answer.accept(new MemberCount(members.applyAsInt(count.group())));
    } else {
      answer.accept(new IndexUpdated(false));
    }
  }

  private void update(Id collection, UpdateIndex update, Consumer<Message> answer) {
    String key = TopicIndex.key(update.entry());
    // A consumer is always written, because its removal may be in flight.
    if (collection.equals(TopicIndex.TOPICS) && collections.item(collection, key).isPresent()) {
      answer.accept(new IndexUpdated(true));
      return;
    }
    Item item = new Item(key, Bytes.of(codec.encode(update.entry())));
    Change change =
        update.present()
            ? new Change(List.of(item), List.of(), true)
            : new Change(List.of(), List.of(key));
    collections
        .change(collection, change, committed -> answer.accept(new IndexUpdated(committed)))
        .ifPresent(rejected -> answer.accept(new IndexUpdated(false)));
  }

  private IndexPage page(Id collection, ReadIndex read) {
    List<Item> found = new ArrayList<>();
    String after = read.after();
    if (after.isEmpty() && !read.prefix().isEmpty()) {
      after = read.prefix();
      collections
          .item(collection, after)
          .ifPresent(value -> found.add(new Item(read.prefix(), value)));
    }
    // Most prefixes match few entries, so start with a small read.
    for (int bytes : new int[] {FIRST_READ_BYTES, READ_BYTES}) {
      List<Item> items = collections.items(collection, after, bytes);
      List<Item> matching =
          items.stream().takeWhile(item -> item.key().startsWith(read.prefix())).toList();
      found.addAll(matching);
      if (items.isEmpty() || matching.size() < items.size()) {
        break;
      }
      after = items.get(items.size() - 1).key();
    }
    int size = IndexMessage.PAGE_SIZE;
    return new IndexPage(
        found.stream().limit(size).flatMap(this::decode).toList(),
        found.size() > size ? found.get(size - 1).key() : "");
  }

  /** Skips an entry that a later release has written in a form that is unknown here. */
  private Stream<IndexEntry> decode(Item item) {
    return CollectionView.read(codec, IndexEntry.class, item).stream();
  }

  @Override
  public void onLeadershipChanged() {}

  @Override
  public void onItemsFound(Id collection) {}

  @Override
  public boolean hasDeadline(Arc range) {
    return false;
  }
}
