package io.kringle.replication.indexes;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.indexes.SecondaryIndexMessage.EntryPage;
import io.kringle.replication.indexes.SecondaryIndexMessage.Selection;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.records.PageSource;
import io.kringle.replication.records.ScanRounds;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.Optional;

/** Lists or counts the entries that one attempt of a query selects, and encodes its cursors. */
final class EntryPages implements PageSource {
  static final String FOREIGN_CURSOR =
      "the cursor does not belong to this query and this index; pass that of the previous page,"
          + " with the same conditions and direction";

  /** Ends an attempt that has met an arc without the whole index. */
  static final Failure INCOMPLETE =
      Failure.of(Failure.Kind.UNAVAILABLE, "the index is not complete");

  private static final int MAX_CURSOR_LENGTH = 8 << 10;
  private static final Comparator<String> DESCENDING =
      Comparator.comparing((String position) -> !position.isEmpty())
          .thenComparing(KeyScan.ORDER.reversed());

  private final Selection selection;
  private final String from;
  private final int limit;
  private final boolean countOnly;

  /** The id of the definition, once an arc has answered. */
  private String index = "";

  EntryPages(Selection selection, String from, int limit, boolean countOnly) {
    this.selection = selection;
    this.from = from;
    this.limit = limit;
    this.countOnly = countOnly;
  }

  static Comparator<String> order(boolean isDescending) {
    return isDescending ? DESCENDING : KeyScan.ORDER;
  }

  @Override
  public Comparator<String> order() {
    return order(selection.isDescending());
  }

  @Override
  public String from() {
    return from;
  }

  @Override
  public int limit() {
    return limit;
  }

  @Override
  public ClientMessage request(Arc ids, String start) {
    return new SecondaryIndexMessage.Query(
        ids.from(), ids.to(), selection, start, limit, countOnly);
  }

  @Override
  public Result<Share> read(ClientMessage.Reply reply) {
    if (reply instanceof EntryPage page && (index.isEmpty() || index.equals(page.index()))) {
      index = page.index();
      return Result.ok(new Share(page.records(), page.count(), page.end(), page.next()));
    }
    boolean isExpected =
        reply instanceof EntryPage || reply instanceof SecondaryIndexMessage.Incomplete;
    return Result.failed(isExpected ? INCOMPLETE : ScanRounds.UNEXPECTED);
  }

  /** Begins the cursors of a query. A leader checks the rest, which names the index. */
  private static String mark(Selection of) {
    StringBuilder text = new StringBuilder().append(of.isDescending()).append(of.equal().size());
    text.append(of.lower().map(it -> it.value().text() + it.isInclusive()).orElse("")).append('/');
    text.append(of.upper().map(it -> it.value().text() + it.isInclusive()).orElse(""));
    return "q" + Id.ofKey(text.toString()).toString().substring(0, Integer.BYTES * 2) + '.';
  }

  static String cursor(Selection of, String position) {
    byte[] bytes =
        position.substring(IndexEntries.PREFIX.length()).getBytes(StandardCharsets.UTF_8);
    return mark(of) + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Returns the position of a cursor; empty if the query cannot have produced it. */
  static Optional<String> position(Selection of, String cursor) {
    String mark = mark(of);
    if (!cursor.startsWith(mark) || cursor.length() > MAX_CURSOR_LENGTH) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(cursor.substring(mark.length()));
      return Optional.of(IndexEntries.PREFIX + new String(bytes, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException notOurs) {
      return Optional.empty();
    }
  }
}
