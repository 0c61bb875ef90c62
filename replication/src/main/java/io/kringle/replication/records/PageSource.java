package io.kringle.replication.records;

import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A sorted listing of which each key range (arc) has a share: the keys with a prefix, or the
 * entries of a secondary index. The key of a listed record is its position.
 */
public interface PageSource {
  /** Returns the order of the positions, in which the empty one is the first. */
  Comparator<String> order();

  /** Returns the position at which the page begins. */
  String from();

  /** Returns the maximum number of records on the page. */
  int limit();

  /** Returns the ids to leave out, as ranges that do not touch each other. */
  default List<Arc> skipped() {
    return List.of();
  }

  /** Returns the request to the leader of the first of some ids, which do not wrap around. */
  ClientMessage request(Arc ids, String from);

  /** Reads the reply to that request. */
  Result<Share> read(ClientMessage.Reply reply);

  /**
   * A leader's part of a page.
   *
   * @param count the number of records, also if they were not requested
   * @param end the end of the ids that it covers
   * @param next the first position that the leader has not examined; empty if there is none
   */
  record Share(List<KeyScan.Listed> records, int count, Id end, Optional<String> next) {}
}
