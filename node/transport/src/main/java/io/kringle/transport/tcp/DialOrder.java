package io.kringle.transport.tcp;

/**
 * Orders two connections between the same two nodes, so that both nodes keep the same one. Of two
 * connections dialled by the same node, the newer wins. Of two that crossed, the one dialled by the
 * lower id wins, unless the other node dialled after accepting it, and so must have lost it.
 *
 * @param isByLower whether the node with the lower id has dialled
 * @param dial the connection's number among the dials of the node that dialled it
 * @param answererDials the number of connections that the other node had dialled before it answered
 */
record DialOrder(boolean isByLower, int dial, int answererDials) {
  boolean beats(DialOrder other) {
    if (isByLower == other.isByLower) {
      return dial - other.dial > 0;
    }
    return isByLower ? !other.wasBegunAfter(this) : wasBegunAfter(other);
  }

  private boolean wasBegunAfter(DialOrder accepted) {
    return dial - accepted.answererDials > 0;
  }
}
