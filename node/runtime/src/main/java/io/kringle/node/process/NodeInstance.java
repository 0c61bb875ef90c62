package io.kringle.node.process;

import io.kringle.KringleException;
import io.kringle.node.spi.Mailbox;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * One run of a node, from opening its files and sockets to closing them. Each restart creates a new
 * instance.
 */
interface NodeInstance {

  Peer self();

  Mailbox mailbox();

  /**
   * Joins, rejoins or starts a ring, and persists the ring id.
   *
   * @return the ring id, or zero for a client that starts without its ring; fails with {@link
   *     KringleException}
   */
  CompletionStage<Id> enter();

  /** Completes when the instance asks for its own end. */
  CompletionStage<Ending> ending();

  /**
   * Closes the actor, then the sockets, then the files. Blocks; must not be called on the event
   * loop.
   */
  void close();

  /** The request of an instance to be closed; {@code reason} is for the operator. */
  record Ending(Cause cause, String reason) {}

  /** The causes of an {@link Ending}. */
  enum Cause {
    /** The node has abandoned its provisional ring for that of a seed. */
    RING_ABANDONED,
    /** Another ring has taken the place of this client's ring. */
    RING_REPLACED,
    /** The ring no longer accepts this process. Its data stays as it is. */
    REJECTED,
    /** The storage has failed, and its disk takes writes again. */
    STORAGE_RECOVERED
  }

  /** Starts instances, and changes what they inherit. Called only while no instance is open. */
  interface Factory {
    /**
     * Starts an instance. Blocks; must not be called on the node's event loop.
     *
     * @param broken takes the exception if a step throws; called once, on the node's event loop
     * @throws KringleException if a file or a socket cannot be opened
     */
    NodeInstance begin(Consumer<Throwable> broken);

    /**
     * Prepares another id or role for a node that could not join because the ring has assigned it
     * an id, cannot dial it, or has been replaced. Returns whether the start should be repeated.
     */
    boolean fallBack(KringleException failure);

    /** Forgets the ring and its peers. */
    void forgetRing();

    /**
     * Records that the node has left its ring permanently, so the next instance is a new member.
     */
    void leftForGood();

    /** Returns whether the node has left, and its instance must run without entering a ring. */
    boolean standsBy();
  }
}
