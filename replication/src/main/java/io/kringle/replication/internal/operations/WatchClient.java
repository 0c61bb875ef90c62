package io.kringle.replication.internal.operations;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.internal.ReplicationContext;

/** Opens this node's watches (subscriptions to key changes), and limits their number and memory. */
public final class WatchClient {
  public static final int MAX_WATCHES = 1_024;
  public static final int MAX_PREFIXES = 64;

  private static final int HEAP_DIVISOR = 10;

  private final ReplicationContext node;
  private final OperationClient client;
  private final WatchMemory memory;
  private int open;
  private int openPrefixes;

  WatchClient(ReplicationContext node, OperationClient client) {
    this.node = node;
    this.client = client;
    this.memory = new WatchMemory(node.world.maxHeapBytes() / HEAP_DIVISOR);
  }

  Result<Watch> open(WatchTarget what, WatchListener listener) {
    if (open >= MAX_WATCHES || (what.isPrefix() && openPrefixes >= MAX_PREFIXES)) {
      return Result.failed(
          Failure.Kind.OVERLOADED,
          "too many watches on this node: %d are open, %d of them on key prefixes"
              .formatted(open, openPrefixes));
    }
    count(what, 1);
    OpenWatch watcher = new OpenWatch(node, client, memory, what, listener, () -> count(what, -1));
    watcher.begin();
    return Result.ok(watcher);
  }

  private void count(WatchTarget what, int change) {
    open += change;
    openPrefixes += what.isPrefix() ? change : 0;
  }
}
