package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.content.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.BlobMessage.Instructions;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports this node's copies to the blob catalog, and follows the instructions in each response:
 * keep a durable copy, turn it into cache, or delete it.
 *
 * <p>Invariant: one round of listing, reporting and discarding runs at a time. So instructions
 * apply in the order of the catalog's changes, and nothing is discarded without a response.
 */
final class CopyReporter {
  /** The maximum number of downloads that restore copies. Those of puts are not limited. */
  private static final int MAX_REPAIRS = 4;

  /** Stands for the ticket of a durable copy from before a restart. No holder has it. */
  private static final long UNKNOWN_TICKET = -1;

  /** Spaces out long reports: each line delays the next one by this many nanoseconds. */
  private static final long DELAY_PER_COPY = 100_000;

  private final LayerContext node;
  private final CatalogClient catalog;
  private final LocalStore store;
  private final Duration interval;
  private final Map<BlobId, Duty> duties = new LinkedHashMap<>();

  /** The incomplete pinned copies that are being downloaded. */
  private final Set<BlobId> pinnedDownloads = new HashSet<>();

  private Timer timer = Timer.NONE;
  private boolean isBusy;
  private boolean isPrompted;
  private boolean isLeaving;

  /** Whether the catalog may believe that this node is leaving. */
  private boolean reportedLeaving;

  private boolean mayHaveDurableCopies = true;
  private int repairs;

  /** This node's progress on one assignment. */
  private static final class Duty {
    final BlobMessage.Assignment assignment;
    CopyState state = CopyState.PARTIAL;
    boolean isFetching;
    long endedAt;

    Duty(BlobMessage.Assignment assignment) {
      this.assignment = assignment;
    }
  }

  CopyReporter(LayerContext node, CatalogClient catalog, LocalStore store) {
    this.node = node;
    this.catalog = catalog;
    this.store = store;
    interval = node.settings().get(BlobsConfig.class).reportInterval();
  }

  /** Reports as soon as possible, even if this node has no copies. */
  void prompt() {
    isPrompted = true;
    report();
  }

  /** Starts a round, unless one is running. A node without copies sends nothing. */
  void report() {
    if (isBusy) {
      return;
    }
    timer.cancel();
    if (!node.ring().isActive()) {
      timer = node.world().after(interval, this::report);
      return;
    }
    isBusy = true;
    boolean isForced = isPrompted || reportedLeaving;
    isPrompted = false;
    store.list(
        result -> {
          if (result instanceof Result.Ok<List<LocalCopy>> listed) {
            send(listed.value(), isForced);
          } else {
            endRound(0);
          }
        });
  }

  private void send(List<LocalCopy> local, boolean isForced) {
    mayHaveDurableCopies = local.stream().anyMatch(LocalCopy::isDurable);
    Map<BlobId, LocalCopy> byId = new LinkedHashMap<>();
    local.forEach(copy -> byId.put(copy.manifest().id(), copy));
    List<Copy> lines = new ArrayList<>();
    duties.forEach(
        (id, duty) -> {
          advance(duty, Optional.ofNullable(byId.remove(id)));
          lines.add(new Copy(id, duty.assignment.ticket(), duty.state));
        });
    byId.forEach((id, copy) -> lines.add(unassigned(copy)));
    if (lines.isEmpty() && !isForced) {
      endRound(0);
      return;
    }
    boolean leaving = isLeaving;
    reportedLeaving |= leaving;
    int size = Math.min(lines.size(), CatalogItem.MAX_BLOBS + BlobMessage.MAX_INSTRUCTIONS);
    catalog.request(
        new BlobMessage.Report(node.ring().self(), leaving, lines.subList(0, size)),
        Instructions.class,
        result -> {
          if (result instanceof Result.Ok<Instructions> ok) {
            reportedLeaving = leaving;
            follow(ok.value(), () -> endRound(size));
            byId.values().forEach(copy -> resumePinned(copy, ok.value()));
          } else {
            endRound(size);
          }
        });
  }

  private static Copy unassigned(LocalCopy copy) {
    CopyState state = copy.isComplete() ? CopyState.COMPLETE : CopyState.PARTIAL;
    return new Copy(copy.manifest().id(), copy.isDurable() ? UNKNOWN_TICKET : 0, state);
  }

  private void follow(Instructions instructions, Runnable done) {
    instructions.released().forEach(duties::remove);
    instructions.deleted().forEach(duties::remove);
    instructions.assigned().forEach(each -> duties.put(each.id(), new Duty(each)));
    isPrompted |= !instructions.assigned().isEmpty();
    store.discard(instructions.released(), instructions.deleted(), done);
  }

  private void endRound(int reportSize) {
    Duration pause = Duration.ofNanos(DELAY_PER_COPY * reportSize);
    node.world()
        .after(
            pause,
            () -> {
              isBusy = false;
              Duration delay = isLeaving ? Duration.ofSeconds(1) : interval;
              timer = node.world().after(isPrompted ? Duration.ZERO : delay, this::report);
            });
  }

  /** Starts the download for an assignment whose copy is missing, damaged, or due for a retry. */
  private void advance(Duty duty, Optional<LocalCopy> copy) {
    boolean isPresent = copy.filter(LocalCopy::isComplete).isPresent();
    if (duty.state == CopyState.COMPLETE && !(isPresent && copy.orElseThrow().isDurable())) {
      duty.state = CopyState.PARTIAL;
    }
    boolean isDue =
        duty.state == CopyState.PARTIAL
            || (duty.state != CopyState.COMPLETE
                && node.world().now() - duty.endedAt >= interval.toNanos());
    int slots = isPresent || duty.assignment.isUrgent() ? 0 : 1;
    if (duty.isFetching || !isDue || repairs + slots > MAX_REPAIRS) {
      return;
    }
    duty.isFetching = true;
    repairs += slots;
    Consumer<Result<Boolean>> done =
        result -> {
          repairs -= slots;
          duty.isFetching = false;
          duty.endedAt = node.world().now();
          duty.state = result.fold(stored -> CopyState.COMPLETE, CopyReporter::stateAfter);
          prompt();
        };
    if (isPresent) {
      store.fetch(copy.orElseThrow().manifest(), true, done);
    } else {
      catalog.manifest(
          duty.assignment.id(),
          result -> result.proceed(done, manifest -> store.fetch(manifest, true, done)));
    }
  }

  private static CopyState stateAfter(Failure failure) {
    return failure.kind() == Failure.Kind.NO_SPACE ? CopyState.NO_SPACE : CopyState.FAILED;
  }

  /** Completes a pinned copy after a restart, or after one of its pieces has rotted. */
  private void resumePinned(LocalCopy copy, Instructions instructions) {
    BlobId id = copy.manifest().id();
    if (copy.isPinned()
        && !copy.isComplete()
        && !instructions.deleted().contains(id)
        && pinnedDownloads.size() < MAX_REPAIRS
        && pinnedDownloads.add(id)) {
      Consumer<Result<Boolean>> done = result -> pinnedDownloads.remove(id);
      catalog.manifest(
          id, result -> result.proceed(done, manifest -> store.fetch(manifest, false, done)));
    }
  }

  void setLeaving(boolean leaving) {
    isLeaving = leaving;
    report();
  }

  /** Returns whether the ring may still count on a copy of this node. */
  boolean isNeeded() {
    return mayHaveDurableCopies || !duties.isEmpty();
  }

  int assignments() {
    return duties.size();
  }
}
