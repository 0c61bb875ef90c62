package io.kringle.blobs.messages;

import io.kringle.common.Ranges;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.Shards;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;

/**
 * Assigns blobs to the shards of their index (the catalog): an id by its first bits, and a name by
 * its hash. So a shard lies on the ring amid the ids of its blobs, its leader is a neighbour of
 * their holders, and the order of the shards is that of the ids.
 */
public final class CatalogShards {
  /** The shards of the catalog. */
  public static final CollectionKind KIND = new CollectionKind(30);

  private static final int BITS = 10;

  /** The number of shards. It determines where items are stored, and so must never change. */
  public static final int COUNT = 1 << BITS;

  public static final Shards ALL = new Shards(KIND, COUNT);

  private static final List<BlobId> FIRST_IDS =
      IntStream.range(0, COUNT).mapToObj(CatalogShards::first).toList();

  private CatalogShards() {}

  public static int of(BlobId id) {
    return Integer.parseInt(id.hex(), 0, 4, 16) >>> (Short.SIZE - BITS);
  }

  /** Returns the shard of a blob's id or name. */
  public static int of(String blob) {
    return BlobId.isValid(blob) ? of(new BlobId(blob)) : ALL.of(blob);
  }

  /** Returns the lowest id of a shard. */
  public static BlobId first(int shard) {
    byte[] bytes = new byte[BlobId.BYTES];
    ByteBuffer.wrap(bytes).putInt(shard << (Integer.SIZE - BITS));
    return BlobId.fromBytes(bytes);
  }

  /** Returns the values of a map whose ids belong to a shard. */
  public static <V> List<V> select(NavigableMap<BlobId, V> map, int shard) {
    List<V> values = new ArrayList<>();
    for (Map.Entry<BlobId, V> each : map.tailMap(FIRST_IDS.get(shard)).entrySet()) {
      if (of(each.getKey()) != shard) {
        break;
      }
      values.add(each.getValue());
    }
    return values;
  }

  static void check(int shard) {
    Ranges.within("the shard", shard, 0, COUNT - 1);
  }
}
