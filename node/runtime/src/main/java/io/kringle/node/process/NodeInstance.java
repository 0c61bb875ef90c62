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
   * @return the ring id; fails with {@link KringleException}
   */
  CompletionStage<Id> enter();

  /** Completes when the node has abandoned its provisional ring for that of a seed. */
  CompletionStage<Void> ringAbandoned();

  /** Completes, with the reason, when another ring has taken the place of this client's ring. */
  CompletionStage<String> ringReplaced();

  /** Completes, with the reason, when the node must restart as a new member without records. */
  CompletionStage<String> outdated();

  /**
   * Moves the records aside, so that the next instance is a new member. Only after {@link #close}.
   */
  void becomeNewMember(String reason);

  /** Moves damaged records aside if other nodes have them all, and returns whether it did. */
  boolean giveUpDamaged(String reason);

  /** Forgets the ring and its peers. Only after {@link #close}. */
  void forgetRing();

  /**
   * Records that the node has left its ring permanently, so the next instance is a new member. Only
   * after {@link #close}.
   */
  void leftForGood();

  /**
   * Closes the actor, then the sockets, then the files. Blocks; must not be called on the event
   * loop.
   */
  void close();

  @FunctionalInterface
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
    default boolean fallBack(KringleException failure) {
      return false;
    }
  }
}
