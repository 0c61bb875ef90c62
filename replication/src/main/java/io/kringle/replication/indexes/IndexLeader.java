package io.kringle.replication.indexes;

import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.StorageReader.KeyRange;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.indexes.SecondaryIndexMessage.Query;
import io.kringle.replication.indexes.SecondaryIndexMessage.Refusal;
import io.kringle.replication.indexes.SecondaryIndexMessage.Survey;
import io.kringle.replication.indexes.SecondaryIndexMessage.Surveyed;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.NotLeader;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.ArcIndex;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordLeader;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the secondary indexes of one key range (arc) at its leader, and answers their queries. */
final class IndexLeader implements LeaderDuty {
  /** Beyond this size of the pages that wait for intents, a query must retry. */
  private static final long MAX_WAITING_BYTES = 8 << 20;

  private static final int WAITING_KEY_BYTES = 256;

  private final ArcLeader leader;
  private final Replica replica;
  final IndexBuilder builder;
  private @Nullable ArcMarks seen;
  private long waitingBytes;

  IndexLeader(ArcLeader leader, IndexCatalog catalog) {
    this.leader = leader;
    this.replica = leader.replica;
    this.builder = new IndexBuilder(leader, catalog);
  }

  @Override
  public void applied(List<DecodedRow> rows) {
    ArcMarks marks = replica.marks();
    if (!marks.equals(seen)) {
      if (seen != null && seen.isClosed() && !marks.isClosed()) {
        // A backup has the catalog, but no entries.
        builder.adopt(_ -> {});
      }
      seen = marks;
      builder.resume();
    }
  }

  @Override
  public void end() {
    builder.end();
  }

  void survey(Survey request, Consumer<Reply> done) {
    builder.adopt(refusal -> {
      List<ArcIndex> indexes =
          replica.marks().indexes().stream()
              .filter(index ->
                  !index.isDropped()
                      && (request.map().isEmpty()
                          || index.definition().map().equals(request.map())))
              // The cursor is a key, which a writer of the map may not read.
              .map(it ->
                  new ArcIndex(
                      it.definition(), it.id(), false, it.cursor().map(_ -> ""), it.examined()))
              .toList();
      done.accept(
          refusal.orElseGet(() ->
              replica.range().contains(request.id())
                  ? new Surveyed(replica.range(), indexes)
                  : NotLeader.UNKNOWN));
    });
  }

  /** A merge may have brought two definitions of a name together, of which one is outdated. */
  private Optional<ArcIndex> find(Query query) {
    List<ArcIndex> named =
        replica.marks().indexes().stream()
            .filter(it ->
                !it.isDropped()
                    && it.definition().is(query.selection().map(), query.selection().name()))
            .toList();
    return named.stream().findFirst().filter(index -> named.size() == 1 && index.isComplete());
  }

  void query(Query query, Consumer<Reply> done) {
    ArcIndex index = find(query).orElse(null);
    if (index == null) {
      done.accept(
          leader.isClosed()
              ? ClientMessage.Blocked.ofClosedArc()
              : new SecondaryIndexMessage.Incomplete());
      return;
    }
    switch (EntryRange.of(index, query.selection())) {
      case Result.Failed<KeyRange>(Failure failure) ->
          done.accept(new Refusal(failure.kind(), failure.message()));
      case Result.Ok<KeyRange>(KeyRange range)
          when query.from().isEmpty() || range.contains(query.from()) ->
          leader.walk(
              query.from().length(),
              reader -> {
                EntryWalk walk = new EntryWalk(replica, query, range);
                if (replica.range().contains(query.id())) {
                  walk.run(reader);
                }
                return walk;
              },
              (walk, reply) -> answer(query, index, walk, reply),
              done);
      case Result.Ok<KeyRange> _ ->
          done.accept(new Refusal(Failure.Kind.INVALID, EntryPages.FOREIGN_CURSOR));
    }
  }

  private void answer(Query query, ArcIndex index, EntryWalk walk, Consumer<Reply> done) {
    if (!replica.range().contains(query.id()) || !replica.marks().indexes().contains(index)) {
      done.accept(NotLeader.UNKNOWN);
      return;
    }
    long bytes = walk.replyBytes() + (long) WAITING_KEY_BYTES * walk.unsettled.size();
    if (walk.unsettled.isEmpty()) {
      done.accept(finish(walk, index));
    } else if (waitingBytes >= MAX_WAITING_BYTES) {
      done.accept(new ClientMessage.Locked());
    } else {
      waitingBytes += bytes;
      Callbacks.<String, Optional<Reply>>gather(
          List.copyOf(walk.unsettled),
          (key, settled) -> settle(walk, key, settled),
          refusals -> {
            waitingBytes -= bytes;
            done.accept(
                refusals.stream()
                    .flatMap(Optional::stream)
                    .findFirst()
                    .orElseGet(() -> finish(walk, index)));
          });
    }
  }

  /** Waits for each record by itself, because among many busy ones some intent is always there. */
  private void settle(EntryWalk walk, String key, Consumer<Optional<Reply>> done) {
    leader
        .duty(RecordLeader.class)
        .reader
        .read(
            Id.ofKey(key),
            key,
            reply -> {
              if (reply instanceof DataReply.ReadReply) {
                walk.settled(key);
              }
              done.accept(Optional.of(reply).filter(it -> !(it instanceof DataReply.ReadReply)));
            });
  }

  private Reply finish(EntryWalk walk, ArcIndex index) {
    walk.damaged.ifPresent(replica::damaged);
    return walk.damaged.isEmpty() && replica.marks().indexes().contains(index)
        ? walk.page(index.id())
        : NotLeader.UNKNOWN;
  }
}
