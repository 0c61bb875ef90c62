package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import java.util.List;

/**
 * The latest terms of the committed part of an arc's log. A former member compares them with its
 * own before it deletes its replica, which may have writes that the others have lost.
 *
 * @param last the last committed index
 * @param starts up to that index, oldest first
 */
public record CommittedTerms(long arc, long last, List<TermStart> starts) {
  public CommittedTerms {
    Ranges.notNegative("the last index", last);
    Ranges.atMost("the number of past terms", TermStart.MAX_KEPT, starts.size());
    starts = List.copyOf(starts);
  }
}
