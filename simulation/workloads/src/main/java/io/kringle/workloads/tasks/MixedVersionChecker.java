package io.kringle.workloads.tasks;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.sim.ForwardingCollections;
import io.kringle.tasks.messages.ScheduleMessage;
import io.kringle.tasks.messages.TaskItem;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulates a ring whose nodes run two releases, to check that stored tasks stay compatible. Newer
 * nodes write an extra field, and an item of a new type among the tasks. All nodes must run those
 * tasks and keep that item. Older nodes must preserve the field when they change or move an item.
 */
final class MixedVersionChecker extends ForwardingCollections {
  /** Sorts before all tasks of the default priority, where a new leader starts its scan. */
  static final String NEW_KEY = "t100000000";

  /** An empty record with wire number 999. */
  private static final Bytes NEW_ITEM = Bytes.of(new byte[] {(byte) 0xe7, 7, 0});

  private static final UnknownFields NEW_FIELD = new UnknownFields(List.of(Bytes.utf8("new")));

  /** Caches slow reflection calls. */
  private static final ClassValue<RecordComponent[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
          return type.isRecord() ? type.getRecordComponents() : new RecordComponent[0];
        }
      };

  private final boolean isNewer;
  private final Codec codec;
  private final TaskChecker checker;

  /**
   * The keys that this node removed or a caller redefined, which may hold an unrelated item now.
   */
  private final Set<ItemKey> replaced = new HashSet<>();

  private boolean isDefining;

  private record ItemKey(Id collection, String key) {}

  MixedVersionChecker(
      ItemCollections collections, boolean isNewer, Codec codec, TaskChecker checker) {
    super(collections);
    this.isNewer = isNewer;
    this.codec = codec;
    this.checker = checker;
  }

  @Override
  protected void pass(Receiver handler, Id collection, Message request, Consumer<Message> answer) {
    isDefining = request instanceof ScheduleMessage.PutSchedule;
    super.pass(handler, collection, request, answer);
    isDefining = false;
  }

  @Override
  public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
    if (change.removed().contains(NEW_KEY)) {
      checker.violation(
          "a node deleted a stored item of a type from a newer version, which it must preserve");
    }
    if (!isNewer) {
      checkFields(collection, change);
    }
    return super.change(collection, isNewer ? newer(change) : change, done);
  }

  private void checkFields(Id collection, Change change) {
    change.removed().forEach(key -> replaced.add(new ItemKey(collection, key)));
    for (Item put : change.puts()) {
      Message item = codec.decode(put.value().array());
      if (isDefining
          && (item instanceof TaskItem.ScheduleState || item instanceof TaskItem.ScheduleBody)) {
        replaced.add(new ItemKey(collection, put.key()));
      }
      if (!isNew(item)
          && earlier(collection, change, put.key(), item).anyMatch(MixedVersionChecker::isNew)) {
        checker.violation(
            "a node dropped a field from a newer version, which it must preserve, when it rewrote "
                + item);
      }
    }
  }

  /** Returns the previous versions of an item. A task may have had another key. */
  private Stream<Message> earlier(Id collection, Change change, String key, Message item) {
    if (item instanceof TaskItem.OpenTask task) {
      return change.removed().stream()
          .flatMap(place -> stored(collection, place))
          .filter(old -> old instanceof TaskItem.OpenTask same && same.id().equals(task.id()));
    }
    return replaced.contains(new ItemKey(collection, key))
        ? Stream.empty()
        : stored(collection, key);
  }

  private Stream<Message> stored(Id collection, String key) {
    return item(collection, key).stream().map(bytes -> codec.decode(bytes.array()));
  }

  private static boolean isNew(Message item) {
    return with(NEW_FIELD, item).equals(item);
  }

  private Change newer(Change change) {
    List<Item> puts = new ArrayList<>();
    boolean hasTask = false;
    for (Item put : change.puts()) {
      Message item = codec.decode(put.value().array());
      puts.add(new Item(put.key(), Bytes.of(codec.encode((Message) with(NEW_FIELD, item)))));
      hasTask |= item instanceof TaskItem.OpenTask;
    }
    if (hasTask) {
      puts.add(new Item(NEW_KEY, NEW_ITEM));
    }
    return new Change(puts, change.removed(), change.addsData(), change.token());
  }

  /** Returns a copy with these unknown fields, in nested records too. */
  static Object with(UnknownFields fields, Object value) {
    if (value instanceof UnknownFields) {
      return fields;
    }
    RecordComponent[] parts = COMPONENTS.get(value.getClass());
    Class<?>[] types = Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new);
    if (!List.of(types).contains(UnknownFields.class)) {
      return value;
    }
    try {
      Object[] values = new Object[parts.length];
      for (int i = 0; i < parts.length; i++) {
        values[i] = with(fields, parts[i].getAccessor().invoke(value));
      }
      return value.getClass().getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError(
          "cannot access a stored item by reflection, although all item types are public records",
          impossible);
    }
  }
}
