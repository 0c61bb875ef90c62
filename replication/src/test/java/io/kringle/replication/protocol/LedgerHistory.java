package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kringle.common.Bytes;
import io.kringle.replication.Ledgers;
import java.util.TreeMap;

/** What was told of a ledger, and whether what is in it at the end agrees with that. */
final class LedgerHistory {
  private final TreeMap<Long, Bytes> reply = new TreeMap<>();

  /** An append was acknowledged. */
  Bytes reply(Bytes payload, Ledgers.Appended appended) {
    Bytes other = reply.put(appended.sequence(), payload);
    assertThat(other).as("two items have number %s", appended.sequence()).isNull();
    return payload;
  }

  /** All that is in it. */
  Ledgers.Page is(Ledgers.Page page) {
    assertThat(page.items()).hasSize((int) page.last());
    assertThat(page.items()).extracting(Ledgers.Item::payload).doesNotHaveDuplicates();
    reply.forEach((sequence, payload) ->
        assertThat(page.items())
            .extracting(Ledgers.Item::sequence, Ledgers.Item::payload)
            .contains(tuple(sequence, payload)));
    return page;
  }
}
