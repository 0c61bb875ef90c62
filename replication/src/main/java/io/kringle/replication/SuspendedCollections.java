package io.kringle.replication;

import io.kringle.common.Result;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets an operator list and delete the {@link ItemCollections} whose feature code has failed. Call
 * it within a step.
 */
public interface SuspendedCollections {
  /** Returns the collections that this node leads and that have failed recently. */
  List<Suspension> list();

  /** Returns the number of suspensions since the start of the node. */
  long total();

  /**
   * Deletes a collection that has failed recently, whichever node leads it. Members accept this
   * only from members. Only its {@linkplain ItemCollections.Handler#remainder remainder} stays.
   *
   * @param id the id of the collection, in hexadecimal
   * @param done true once it is deleted; {@code NOT_FOUND} if it has not failed; {@code INVALID} if
   *     the id is malformed; {@code OUTCOME_UNKNOWN} if the deletion may still be running
   */
  void delete(String id, Consumer<Result<Boolean>> done);
}
