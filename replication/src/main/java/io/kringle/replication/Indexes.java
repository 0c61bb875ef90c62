package io.kringle.replication;

import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.MismatchPage;
import io.kringle.common.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The secondary indexes of maps, as {@link io.kringle.KringleMap} describes them. Call it within a
 * step of the node. Each callback runs exactly once, in a later step.
 */
public interface Indexes {
  /** Declares an index, and yields whether it has become complete within a few seconds. */
  void declare(IndexDefinition index, Duration timeout, Consumer<Result<Boolean>> done);

  /** Drops an index, and yields whether it existed. */
  void drop(String map, String name, Duration timeout, Consumer<Result<Boolean>> done);

  /** Lists the indexes of a map, or with the empty name those of all maps. */
  void list(String map, Duration timeout, Consumer<Result<List<IndexStatus>>> done);

  /** Reads a page of records. Its {@code next} is the cursor for {@link IndexQuery#after}. */
  void query(String map, IndexQuery query, Duration timeout, Consumer<Result<KeyScan.Page>> done);

  /** Counts the records that a query selects. */
  void count(String map, IndexQuery query, Duration timeout, Consumer<Result<Long>> done);

  /** Reads a page of the records that an index cannot hold. */
  void mismatches(
      String map,
      String name,
      Optional<String> after,
      Duration timeout,
      Consumer<Result<MismatchPage>> done);

  /** Returns the indexes that are being built in the arcs that this node leads. */
  List<IndexDefinition> building();

  /** Returns the number of records whose entries this node's audits have had to mend. */
  long repairs();
}
