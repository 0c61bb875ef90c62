package io.kringle.node.process;

import io.kringle.KringleException;
import io.kringle.node.spi.Mailbox;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A running instance of a node, from the opening of its files and sockets to their closing. A node
 * that starts again gets a new instance.
 */
interface NodeInstance {

  /** Returns the node: its id, address and incarnation. */
  Peer self();

  /** Returns the mailbox, through which steps enter the node. */
  Mailbox mailbox();

  /**
   * Joins a ring, returns to the ring of the earlier instance, or starts a new ring; and stores
   * which ring it is.
   *
   * @return the id of the ring; fails with {@link KringleException}
   */
  CompletionStage<Id> enter();

  /**
   * Completes when the node has given up the ring that it had started because no seed answered: it
   * was alone there, without records, and a seed has turned up in another ring.
   */
  CompletionStage<Void> ringGivenUp();

  /**
   * Completes, with the reason, when the node has to start again as a new member, without records.
   */
  CompletionStage<String> outdated();

  /**
   * Moves the records aside, so that the next instance is a new member. Only after {@link #close}.
   */
  void becomeNewMember(String reason);

  /**
   * Moves damaged records aside, as {@link #becomeNewMember} does, if other nodes have all of them.
   *
   * @return whether it has done so
   */
  boolean giveUpDamaged(String reason);

  /** Deletes the stored id of the ring. Only after {@link #close}. */
  void forgetRing();

  /**
   * Stores that the node has left its ring for good: the next instance in the same directory is a
   * new member. Only after {@link #close}.
   */
  void leftForGood();

  /**
   * Ends the instance at once: the actor, then the sockets, then the files. Blocks; must not be
   * called on the node's event loop.
   */
  void close();

  /** Starts instances. */
  @FunctionalInterface
  interface Factory {
    /**
     * Starts an instance. Blocks; must not be called on the node's event loop.
     *
     * @param broken takes the exception if a step throws; called once, on the node's event loop
     * @throws KringleException if a file or a socket cannot be opened
     */
    NodeInstance begin(Consumer<Throwable> broken);
  }
}
