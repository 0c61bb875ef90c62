package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.BlobMessage.Instructions;
import io.kringle.blobs.messages.BlobMessage.Intent;
import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.blobs.messages.BlobMessage.Reliance;
import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports this node's copies to the blob catalog, and follows the instructions in each response:
 * keep a durable copy, turn it into cache, or delete it.
 *
 * <p>Invariant: one round of listing, reporting and discarding runs at a time. So instructions
 * apply in the order of the catalog's changes, and nothing is discarded without a response.
 */
final class CopyReporter {
  /** Spaces out long reports: each line delays the next one by this many nanoseconds. */
  private static final long DELAY_PER_COPY = 100_000;

  /** The interval between reports while the catalog or this node waits for the other. */
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(500);

  /** A catalog that is silent for longer than an election takes cannot have copies made. */
  private static final long CATALOG_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private final LayerContext node;
  private final CatalogClient catalog;
  private final LocalStore store;
  private final Duties duties;
  private final BlobRetention retention;
  private final boolean isMember;

  private Timer timer = Timer.NONE;
  private boolean isBusy;
  private boolean isPrompted;
  private boolean isErased;
  private boolean hasFirstCopies;
  private Intent intent = Intent.STAY;

  /** Whether the latest report was denied. Such a client reports only when it is prompted. */
  private boolean isDenied;

  /** The copies of the latest round; empty before the first. */
  private Optional<Map<BlobId, LocalCopy>> local = Optional.empty();

  /** Whether the catalog has answered a report since this node started. */
  private boolean hasReconciled;

  /** Whether the catalog may count on a copy that this node has not, or on an earlier intent. */
  private boolean owesReport;

  /** The latest response to a report with the current intent. */
  private Optional<Reliance> reliance = Optional.empty();

  /** The time of that response, or else of the change of intent, or of joining. */
  private long answeredAt;

  CopyReporter(LayerContext node, CatalogClient catalog, LocalStore store) {
    this.node = node;
    this.catalog = catalog;
    this.store = store;
    duties = new Duties(node.world(), catalog, store, this::prompt);
    retention = new BlobRetention(node.world());
    isMember = !node.ring().self().isClient();
    hasReconciled = !isMember;
    oweReport();
  }

  /** The catalog counts on no copy of a client, so a client owes it no report. */
  private void oweReport() {
    owesReport |= isMember;
  }

  /** Reports as soon as possible, even if this node has no copies. */
  void prompt() {
    isPrompted = true;
    report();
  }

  /** Starts a round, unless one is running. A node without copies or news sends nothing. */
  void report() {
    if (isBusy || isErased) {
      return;
    }
    timer.cancel();
    if (!node.ring().isActive()) {
      timer = node.world().after(BlobsConfig.REPORT_INTERVAL, this::report);
      return;
    }
    isBusy = true;
    if (isPrompted) {
      oweReport();
    }
    isPrompted = false;
    store.list(
        result -> {
          if (result instanceof Result.Ok<List<LocalCopy>> listed) {
            send(listed.value());
          } else {
            endRound(0);
          }
        });
  }

  private void send(List<LocalCopy> listed) {
    Map<BlobId, LocalCopy> copies = new LinkedHashMap<>();
    listed.forEach(copy -> copies.put(copy.manifest().id(), copy));
    local = Optional.of(copies);
    retention.listed(copies.keySet());
    List<Copy> all = duties.advance(copies);
    listed.stream()
        .map(CopyReporter::unassigned)
        .filter(line -> !duties.contains(line.id()))
        .sorted(Comparator.comparing(line -> retention.isUnlisted(line.id())))
        .forEach(all::add);
    if (all.isEmpty() && !owesReport && intent == Intent.STAY) {
      endRound(0);
      return;
    }
    List<Copy> lines = all.subList(0, Math.min(all.size(), BlobMessage.MAX_REPORTED));
    Intent reported = intent;
    Async<Instructions> report =
        catalog.request(new BlobMessage.Report(node.ring().self(), reported, lines));
    report.start(
        result -> {
          isDenied = result.denial().isPresent();
          if (result instanceof Result.Ok<Instructions> ok && !isErased) {
            hasReconciled = true;
            owesReport = reported != intent;
            if (reported == intent) {
              reliance = Optional.of(ok.value().reliance());
              answeredAt = node.world().now();
            }
            follow(ok.value(), lines, copies);
          } else {
            endRound(lines.size());
          }
        });
  }

  private static Copy unassigned(LocalCopy copy) {
    CopyState state = copy.isComplete() ? CopyState.COMPLETE : CopyState.PARTIAL;
    return new Copy(copy.manifest().id(), copy.isDurable() ? Copy.UNKNOWN_TICKET : 0, state);
  }

  private void follow(Instructions instructions, List<Copy> lines, Map<BlobId, LocalCopy> copies) {
    Map<BlobId, Notice.Kind> notices = new HashMap<>();
    instructions.notices().forEach(notice -> notices.put(notice.id(), notice.kind()));
    List<BlobId> released = new ArrayList<>();
    List<BlobId> deleted = new ArrayList<>();
    for (Copy line : lines) {
      Optional<Notice.Kind> notice = Optional.ofNullable(notices.get(line.id()));
      if (notice.filter(kind -> kind != Notice.Kind.PUT_RUNNING).isPresent()) {
        duties.remove(line.id());
      }
      LocalCopy copy = copies.get(line.id());
      if (copy == null) {
        // Its download may have begun since, and the next report then shows the copy.
        continue;
      }
      switch (retention.decide(copy, notice)) {
        case PROTECT -> store.fetch(copy.manifest(), true).start(marked -> {});
        case RELEASE -> released.add(line.id());
        case DELETE -> deleted.add(line.id());
        case NONE -> {
          if (notice.isEmpty()) {
            duties.resumePinned(copy);
          }
        }
      }
    }
    instructions.assigned().forEach(duties::add);
    hasFirstCopies |= !duties.isRepairing();
    isPrompted |= !instructions.assigned().isEmpty();
    if (!deleted.isEmpty()) {
      oweReport();
    }
    store.discard(released, deleted, () -> endRound(lines.size()));
  }

  private void endRound(int reportSize) {
    Duration pause = Duration.ofNanos(DELAY_PER_COPY * reportSize);
    node.world()
        .after(
            pause,
            () -> {
              isBusy = false;
              if (isDenied && !isPrompted) {
                return;
              }
              Duration delay =
                  owesReport || intent != Intent.STAY
                      ? SHORT_INTERVAL
                      : BlobsConfig.REPORT_INTERVAL;
              timer = node.world().after(isPrompted ? Duration.ZERO : delay, this::report);
            });
  }

  void joined() {
    answeredAt = node.world().now();
  }

  /**
   * Returns whether a starting node has yet to learn or to download its copies. It waits neither
   * for a silent catalog, as during a restore, nor for a download that has failed once. A node that
   * is alone has nothing to download.
   */
  boolean awaitsFirstCopies() {
    return hasNeighbours() && (hasReconciled ? !hasFirstCopies : isCatalogResponding());
  }

  void setLeaving(boolean isLeaving) {
    // A leave that is cancelled by a stop must not take back the stop.
    if (isLeaving || intent == Intent.LEAVE) {
      announce(isLeaving ? Intent.LEAVE : Intent.STAY);
    }
  }

  void prepareStop() {
    announce(Intent.STOP);
  }

  private void announce(Intent changed) {
    intent = changed;
    reliance = Optional.empty();
    answeredAt = node.world().now();
    prompt();
  }

  /** Returns whether a leaving node has durable copies that another node can take over. */
  boolean awaitsHandOver() {
    return mayBeHolder() && hasNeighbours() && reliance.map(Reliance::hasSuccessor).orElse(true);
  }

  /** Returns whether a stopping node must wait for copies that other nodes are about to make. */
  boolean awaitsCopies() {
    return intent == Intent.STOP
        && mayBeHolder()
        && hasNeighbours()
        && isCatalogResponding()
        && reliance.map(latest -> latest.awaited() > 0).orElse(true);
  }

  /** Returns false only if the catalog has just said so, or if there are no copies. */
  boolean mayHaveLastCopies() {
    return local.map(copies -> !copies.isEmpty()).orElse(true)
        && !(isCatalogResponding() && reliance.filter(last -> last.lastCopies() == 0).isPresent());
  }

  private boolean mayBeHolder() {
    return local.isEmpty()
        || duties.size() > 0
        || local.get().values().stream()
            .anyMatch(copy -> copy.isDurable() && !retention.isUnlisted(copy.manifest().id()));
  }

  private boolean hasNeighbours() {
    return node.ring().isActive() && !node.ring().leafSet().peers().isEmpty();
  }

  private boolean isCatalogResponding() {
    return node.world().now() - answeredAt < CATALOG_TIMEOUT_NANOS;
  }

  /** Deletes the copies of a node that has left, except those that may exist nowhere else. */
  void erase(Runnable done) {
    if (isErased) {
      done.run();
      return;
    }
    isErased = true;
    List<BlobId> all = local.stream().flatMap(copies -> copies.keySet().stream()).toList();
    List<BlobId> deleted =
        mayHaveLastCopies()
            ? List.of()
            : all.stream().filter(id -> !retention.isUnlisted(id)).toList();
    if (deleted.size() < all.size()) {
      node.world().report(Event.of("blobs-left-behind").with("count", all.size() - deleted.size()));
    }
    store.erase(deleted, done);
  }

  void health(HealthReport report) {
    if (!hasReconciled) {
      report.risk("blobs on this node have not yet been compared with their catalog");
    } else if (duties.unmet() > 0) {
      report.risk("blobs of which this node must still make a durable copy: " + duties.unmet());
    }
    retention.health(report);
  }

  int assignments() {
    return duties.size();
  }

  int unlisted() {
    return retention.unlisted();
  }
}
