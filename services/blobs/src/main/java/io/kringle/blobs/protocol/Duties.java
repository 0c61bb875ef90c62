package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.Assignment;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Downloads the blobs that a shard of the catalog has told this node to store. */
final class Duties {
  private static final long RETRY_DELAY_NANOS = BlobsConfig.REPORT_INTERVAL.toNanos();

  private final World world;
  private final CatalogClient catalog;
  private final LocalStore store;
  private final Runnable onProgress;
  private final Map<BlobId, Duty> duties = new LinkedHashMap<>();

  /** The incomplete pinned copies that are being downloaded. */
  private final Set<BlobId> pinnedDownloads = new HashSet<>();

  private final Limits limits;

  /**
   * The limits that all shards of a node share. The copies of puts are limited only by space.
   *
   * @param repairs for the downloads that restore copies
   * @param syncs for complete copies, of which a restart has thousands. A sync may hash the copy
   * @param pins for the downloads that complete pinned copies
   */
  record Limits(Window repairs, Window syncs, Window pins, CopyShares shares) {
    private static final int CONCURRENCY = 4;

    static Limits create(CopyShares shares) {
      return new Limits(
          new Window(CONCURRENCY), new Window(CONCURRENCY), new Window(CONCURRENCY), shares);
    }
  }

  /** This node's progress on one assignment. */
  private static final class Duty {
    final Assignment assignment;
    final CopyShares.Charge charge;
    CopyState state = CopyState.PARTIAL;
    boolean isFetching;
    long endedAt;

    Duty(Assignment assignment, CopyShares shares) {
      this.assignment = assignment;
      this.charge = shares.new Charge(assignment.token(), assignment.length());
    }
  }

  Duties(World world, CatalogClient catalog, LocalStore store, Limits limits, Runnable onProgress) {
    this.limits = limits;

    this.world = world;
    this.catalog = catalog;
    this.store = store;
    this.onProgress = onProgress;
  }

  void add(Assignment assignment) {
    Duty duty = new Duty(assignment, limits.shares());
    Optional.ofNullable(duties.put(assignment.id(), duty)).ifPresent(old -> old.charge.end());
    if (!assignment.isAdditional()) {
      duty.charge.count();
    }
  }

  void remove(BlobId id) {
    Optional.ofNullable(duties.remove(id)).ifPresent(old -> old.charge.end());
  }

  boolean contains(BlobId id) {
    return duties.containsKey(id);
  }

  int size() {
    return duties.size();
  }

  /** Returns the number of assignments that are not yet met, other than those of puts. */
  long unmet() {
    return duties.values().stream()
        .filter(duty -> duty.state != CopyState.COMPLETE && !duty.assignment.isUrgent())
        .count();
  }

  /** Returns whether an assignment, other than that of a put, awaits its first outcome. */
  boolean isRepairing() {
    return duties.values().stream()
        .anyMatch(duty -> duty.state == CopyState.PARTIAL && !duty.assignment.isUrgent());
  }

  /** Returns whether a download has failed, and is to be retried. */
  boolean hasFailures() {
    return duties.values().stream()
        .anyMatch(duty -> duty.state == CopyState.FAILED || duty.state == CopyState.NO_SPACE);
  }

  /** Starts the downloads that are due, and returns the lines of a report on all assignments. */
  List<Copy> advance(Map<BlobId, LocalCopy> local) {
    List<Copy> lines = new ArrayList<>();
    duties.forEach((id, duty) -> {
      Optional<LocalCopy> whole = Optional.ofNullable(local.get(id)).filter(LocalCopy::isComplete);
      advance(duty, whole);
      boolean isSyncing = duty.state == CopyState.PARTIAL && whole.isPresent();
      lines.add(new Copy(id, duty.assignment.ticket(), isSyncing ? CopyState.SYNCING : duty.state));
    });
    return lines;
  }

  /** Starts the download for an assignment whose copy is missing, damaged, or due for a retry. */
  private void advance(Duty duty, Optional<LocalCopy> whole) {
    if (duty.state == CopyState.COMPLETE && whole.filter(LocalCopy::isDurable).isEmpty()) {
      duty.state = CopyState.PARTIAL;
    }
    boolean isDue =
        duty.state == CopyState.PARTIAL
            || (duty.state != CopyState.COMPLETE
                && world.now() - duty.endedAt >= RETRY_DELAY_NANOS);
    if (duty.isFetching || !isDue) {
      return;
    }
    duty.isFetching = true;
    Async<Boolean> download =
        whole.isPresent()
            ? done -> fetch(whole.get().manifest(), !whole.get().isProvisional()).start(done)
            : catalog.manifest(duty.assignment.id(), this::fetch);
    Async<Boolean> work = duty.charge.admit(whole.isPresent(), download);
    if (duty.assignment.isUrgent()) {
      run(duty, work, () -> {});
    } else {
      (whole.isPresent() ? limits.syncs() : limits.repairs()).submit(end -> run(duty, work, end));
    }
  }

  private void run(Duty duty, Async<Boolean> work, Runnable end) {
    if (!duty.equals(duties.get(duty.assignment.id()))) {
      end.run();
      return;
    }
    work.start(result -> {
      duty.isFetching = false;
      duty.endedAt = world.now();
      duty.state = result.fold(stored -> CopyState.COMPLETE, this::stateAfter);
      end.run();
      onProgress.run();
    });
  }

  /** Does not create a copy again that was released or deleted while the duty waited. */
  private Async<Boolean> fetch(Manifest manifest, boolean isVisible) {
    if (!contains(manifest.id())) {
      return done -> world.after(Duration.ZERO, () -> done.accept(Result.ok(false)));
    }
    return isVisible ? store.fetch(manifest, true) : store.fetchProvisional(manifest);
  }

  /** A node whose disk takes nothing counts like one that is down, so puts go on without it. */
  private CopyState stateAfter(Failure failure) {
    return failure.kind() == Failure.Kind.NO_SPACE && store.writeFault().isEmpty()
        ? CopyState.NO_SPACE
        : CopyState.FAILED;
  }

  /** Completes a pinned copy after a restart, or after one of its pieces has rotted. */
  void resumePinned(LocalCopy copy) {
    BlobId id = copy.manifest().id();
    if (copy.isPinned() && !copy.isComplete() && !contains(id) && pinnedDownloads.add(id)) {
      limits
          .pins()
          .submit(end ->
              catalog
                  .manifest(id)
                  .then(manifest -> store.fetch(manifest, false))
                  .start(result -> {
                    pinnedDownloads.remove(id);
                    end.run();
                  }));
    }
  }
}
