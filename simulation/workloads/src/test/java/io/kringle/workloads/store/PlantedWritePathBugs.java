package io.kringle.workloads.store;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Records;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.transfer.Digests;
import io.kringle.replication.messages.LogMessage.AppendReply;
import io.kringle.replication.messages.RepairMessage.AuditReport;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.WriteInterceptor;
import io.kringle.storage.table.Done;
import io.kringle.workloads.ForwardingStorage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Bugs of a leader's overlay and of the write-back of rows. A filter is for one run, and relies on
 * a node getting its storage and records right after its world.
 */
final class PlantedWritePathBugs {
  private PlantedWritePathBugs() {}

  /** A leader reports a conflict with a row that it has only proposed, without waiting for it. */
  static WorldFilter conflictFromUncommittedRow(Codec codec) {
    return new WorldFilter() {
      private UncommittedRows starting;

      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        starting = new UncommittedRows(world, codec);
        return starting;
      }

      @Override
      public Records around(World world, Records records) {
        UncommittedRows rows = starting;
        WriteInterceptor hasty =
            (write, timeout, done) ->
                rows.pending(write.key())
                    .flatMap(row -> RecordChecksum.open(codec, row))
                    .flatMap(LargeRecord::stateOf)
                    .map(state -> state.evaluate(write, ArcMarks.NONE))
                    .filter(WriteOutcome.Conflict.class::isInstance)
                    .ifPresentOrElse(
                        conflict ->
                            world.after(
                                PlantedBugs.SHORTLY, () -> done.accept(Result.ok(conflict))),
                        () -> records.write(write, timeout, done));
        return hasty.around(records);
      }
    };
  }

  /**
   * A node that leads again evaluates writes against the rows that it proposed in an earlier term.
   * Reads do not see them.
   */
  static WorldFilter overlaySurvivesItsTerm(Codec codec) {
    return new WorldFilter() {
      private UncommittedRows starting;

      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        starting = new UncommittedRows(world, codec);
        return starting;
      }

      @Override
      public ArcStorage around(ArcStorage storage) {
        UncommittedRows rows = starting;
        return new ForwardingStorage(storage) {
          @Override
          public Optional<Bytes> record(Id id, String key) {
            return rows.abandoned(key)
                .filter(any -> isCalledByOverlay())
                .or(() -> super.record(id, key));
          }
        };
      }
    };
  }

  private static boolean isCalledByOverlay() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame -> frame.getClassName().equals(Overlay.class.getName())));
  }

  /** The storage reports rows as written while it holds them back, so the log is cut too early. */
  static WorldFilter logTruncatedAheadOfWriteBack() {
    return new WorldFilter() {
      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        return world;
      }

      @Override
      public ArcStorage around(ArcStorage storage) {
        return new ForwardingStorage(storage) {
          @Override
          public void commitReplayable(Batch batch, Consumer<Result<Void>> written) {
            super.commitReplayable(batch, result -> {});
            written.accept(Done.RESULT);
          }
        };
      }
    };
  }

  /**
   * A restarted follower takes part in its last audit again, as if it replayed that entry, although
   * its rows already reflect later ones.
   */
  static WorldFilter auditDuringReplay(Codec codec) {
    Map<Id, Map<Long, AuditReport>> lastReports = new HashMap<>();
    return new WorldFilter() {
      private Map<Long, AuditReport> starting = new HashMap<>();

      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        Map<Long, AuditReport> sent =
            lastReports.computeIfAbsent(self.id(), any -> new HashMap<>());
        Map<Long, AuditReport> replayed = new HashMap<>(sent);
        starting = replayed;
        return new ForwardingWorld(world) {
          @Override
          public boolean send(Peer to, Message message) {
            if (message instanceof AuditReport report) {
              sent.put(report.arc(), report);
            } else if (message instanceof AppendReply reply
                && reply.accepted()
                && replayed.containsKey(reply.arc())) {
              super.send(to, replayed.remove(reply.arc()));
            }
            return super.send(to, message);
          }
        };
      }

      @Override
      public ArcStorage around(ArcStorage storage) {
        for (ArcStorage.Meta each : storage.metas()) {
          if (codec.decode(each.meta().array()) instanceof ArcMeta meta) {
            starting.computeIfPresent(
                each.arc(),
                (arc, report) -> withCurrentRows(report, meta.configuration().arc(), storage));
          }
        }
        return storage;
      }
    };
  }

  private static AuditReport withCurrentRows(AuditReport report, Arc range, ArcStorage storage) {
    Digests digests = new Digests(range);
    storage.scan(range, Optional.empty(), Integer.MAX_VALUE).forEach(digests::add);
    return new AuditReport(
        report.arc(), report.generation(), report.term(), report.round(), digests.sums());
  }
}
