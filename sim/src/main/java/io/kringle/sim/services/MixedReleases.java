package io.kringle.sim.services;

import io.kringle.replication.Shelves;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.services.messages.TaskItem;
import io.kringle.sim.ForwardingShelves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The shelves of a node in a ring with two releases. Newer nodes write tasks with one more field,
 * and among the tasks an item of a new type. All nodes have to run these tasks, and to leave that
 * item alone.
 */
final class MixedReleases extends ForwardingShelves {
  /** Before all tasks of the usual priority, where a new leader looks for them. */
  static final String NEW_KEY = "t1000";

  /** A record without components, of number 999. */
  private static final Bytes NEW_ITEM = Bytes.of(new byte[] {(byte) 0xe7, 7, 0});

  private final boolean isNewer;
  private final Codec codec;
  private final TaskLog log;

  MixedReleases(Shelves shelves, boolean isNewer, Codec codec, TaskLog log) {
    super(shelves);
    this.isNewer = isNewer;
    this.codec = codec;
    this.log = log;
  }

  @Override
  public Optional<Failure> change(Id shelf, Change change, Consumer<Boolean> done) {
    if (change.removed().contains(NEW_KEY)) {
      log.wrong("a node has removed an item that it does not know");
    }
    return super.change(shelf, isNewer ? newer(change) : change, done);
  }

  private Change newer(Change change) {
    List<Item> puts = new ArrayList<>(change.puts());
    puts.replaceAll(
        put ->
            codec.decode(put.value().array()) instanceof TaskItem.Waiting ? withAField(put) : put);
    if (!puts.equals(change.puts())) {
      puts.add(new Item(NEW_KEY, NEW_ITEM));
    }
    return new Change(puts, change.removed());
  }

  /** A task ends with the number of its added fields: now one, of length 1, which is true. */
  private static Item withAField(Item task) {
    int size = task.value().size();
    byte[] longer = Arrays.copyOf(task.value().array(), size + 2);
    Arrays.fill(longer, size - 1, longer.length, (byte) 1);
    return new Item(task.key(), Bytes.of(longer));
  }
}
