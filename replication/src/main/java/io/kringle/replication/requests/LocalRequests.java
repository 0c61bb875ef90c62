package io.kringle.replication.requests;

import io.kringle.common.DeferredCalls;
import io.kringle.replication.messages.ClientMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Carries the requests of this node to its own {@link OperationServer}, as the network does for
 * other nodes. It is the only way there.
 *
 * <p>Invariant: a request is served only after the call of its sender has returned. The sender may
 * be the very service that receives the request, in the middle of a change or while its state is
 * being built.
 */
public final class LocalRequests {
  private final Supplier<OperationServer> server;
  private final DeferredCalls later;
  private final BiConsumer<ClientMessage, Runnable> whenRoom;

  /**
   * The further chunks of the multi-key read that is being served. They go before other requests,
   * because the values of a read count against the limit only once the read is complete.
   */
  private final Deque<Runnable> nextChunks = new ArrayDeque<>();

  private boolean isServingBatch;

  /** {@code whenRoom} starts a request once there is room for its reply. */
  LocalRequests(
      Supplier<OperationServer> server,
      DeferredCalls later,
      BiConsumer<ClientMessage, Runnable> whenRoom) {
    this.server = server;
    this.later = later;
    this.whenRoom = whenRoom;
  }

  /** Sends a request. Writes keep their order; a read may wait until there is room for it. */
  void send(ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    if (isServingBatch && request.isPartOfRead()) {
      nextChunks.add(() -> server.get().serve(request, reply));
    } else {
      later.add(() -> whenRoom.accept(request, () -> serve(request, reply)));
    }
  }

  private void serve(ClientMessage request, Consumer<ClientMessage.Reply> reply) {
    isServingBatch = request.isPartOfRead();
    server.get().serve(request, reply);
    while (!nextChunks.isEmpty()) {
      nextChunks.remove().run();
    }
    isServingBatch = false;
  }

  /** Runs a read of a local replica that need not lead, in its place among the requests. */
  public void readReplica(Runnable read) {
    later.add(read);
  }
}
