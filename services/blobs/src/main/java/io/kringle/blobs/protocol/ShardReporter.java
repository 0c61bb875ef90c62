package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.BlobMessage.Instructions;
import io.kringle.blobs.messages.BlobMessage.NodePlan;
import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.blobs.messages.BlobMessage.Reliance;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports the changes of this node's blob copies to one shard of the catalog, and follows the
 * instructions in each response: keep a copy, turn it into cache, or delete it.
 *
 * <p>Invariant: one round of listing, reporting and discarding runs at a time. So instructions
 * apply in the order of the shard's changes, and nothing is discarded without a response.
 */
final class ShardReporter {
  /** Spaces out long reports: each line delays the next one by this many nanoseconds. */
  private static final long DELAY_PER_LINE = 100_000;

  /** Keeps the responses to a departing node fresh, without a flood of reports. */
  private static final Duration DEPARTURE_INTERVAL = Duration.ofMillis(2_500);

  private final CopyReporter owner;
  private final World world;
  private final int shard;
  final Duties duties;
  final BlobRetention retention;

  /** The lines that the shard has accepted. Empty if the next report must be a full one. */
  private Map<BlobId, Copy> accepted = Collections.emptyMap();

  /** The copies of the latest round; empty before the first. */
  private Optional<Map<BlobId, LocalCopy>> local = Optional.empty();

  private long sequence;
  private long leaderToken;
  private Timer timer = Timer.NONE;
  private boolean isBusy;

  /** Whether another round must follow the running one at once. */
  private boolean isDue;

  /** Whether the next round must send a report even if nothing has changed. */
  private boolean owesReport;

  /** The latest response to a report with the current intent. */
  private Optional<Reliance> reliance = Optional.empty();

  /** The time of that response, or else of the change of intent. */
  private long answeredAt;

  /** Whether all blobs of the shard have had a majority without this stopping node. */
  private boolean hasConsent;

  ShardReporter(CopyReporter owner, int shard) {
    this.owner = owner;
    this.shard = shard;
    world = owner.world;
    duties = new Duties(world, owner.catalog, owner.store, owner.limits, this::reportChanges);
    retention = new BlobRetention(world);
    answeredAt = world.now();
  }

  /** Reports as soon as possible, even if nothing has changed. */
  void prompt() {
    owesReport = true;
    reportChanges();
  }

  /** Starts a round, or lets one follow the running round. */
  void reportChanges() {
    isDue = true;
    if (isBusy || owner.isErased()) {
      return;
    }
    timer.cancel();
    if (!owner.isActive()) {
      timer = world.after(CopyReporter.SHORT_INTERVAL, this::reportChanges);
      return;
    }
    isBusy = true;
    isDue = false;
    boolean isOwed = owesReport;
    owesReport = false;
    owner.store.list(
        shard,
        result -> {
          if (result instanceof Result.Ok<List<LocalCopy>> listed) {
            send(listed.value(), isOwed);
          } else {
            owesReport = true;
            endRound(0);
          }
        });
  }

  private void send(List<LocalCopy> listed, boolean isOwed) {
    Map<BlobId, LocalCopy> copies = new LinkedHashMap<>();
    listed.forEach(copy -> copies.put(copy.manifest().id(), copy));
    local = Optional.of(copies);
    retention.listed(copies.keySet());
    Map<BlobId, Copy> lines = lines(copies);
    List<Copy> changed =
        lines.values().stream().filter(line -> !line.equals(accepted.get(line.id()))).toList();
    List<BlobId> removed = accepted.keySet().stream().filter(id -> !lines.containsKey(id)).toList();
    int size = changed.size() + removed.size();
    if (!isOwed && removed.isEmpty() && changed.stream().allMatch(this::isJustBegun)) {
      endRound(0);
      return;
    }
    boolean isFull = accepted.isEmpty() || size > BlobMessage.MAX_REPORTED;
    Report report =
        new Report(
            owner.self(),
            owner.intent(),
            new BlobMessage.Stamp(owner.session, ++sequence, leaderToken),
            isFull,
            isFull ? List.copyOf(lines.values()) : changed,
            isFull ? List.of() : removed);
    owner.send(shard, report, result -> answered(report, result, lines, copies));
  }

  /** The end of a short download is news enough, and the leader asks about a long one. */
  private boolean isJustBegun(Copy line) {
    Copy before = accepted.get(line.id());
    return duties.contains(line.id())
        && (line.state() == CopyState.PARTIAL || line.state() == CopyState.SYNCING)
        && (before == null || before.ticket() != line.ticket());
  }

  /** Puts the assignments first and the unlisted copies last, in case not all fit. */
  private Map<BlobId, Copy> lines(Map<BlobId, LocalCopy> copies) {
    Map<BlobId, Copy> lines = new LinkedHashMap<>();
    Stream.concat(
            duties.advance(copies).stream(),
            copies.values().stream()
                .filter(copy -> !duties.contains(copy.manifest().id()))
                .map(ShardReporter::unassigned)
                .sorted(Comparator.comparing(line -> retention.isUnlisted(line.id()))))
        .limit(BlobMessage.MAX_REPORTED)
        .forEach(line -> lines.put(line.id(), line));
    return lines;
  }

  private static Copy unassigned(LocalCopy copy) {
    CopyState state = copy.isComplete() ? CopyState.COMPLETE : CopyState.PARTIAL;
    return new Copy(copy.manifest().id(), copy.isDurable() ? Copy.UNKNOWN_TICKET : 0, state);
  }

  private void answered(
      Report report,
      Result<Instructions> result,
      Map<BlobId, Copy> lines,
      Map<BlobId, LocalCopy> copies) {
    int size = report.copies().size() + report.removed().size();
    accepted = Collections.emptyMap();
    if (!(result instanceof Result.Ok<Instructions> ok) || owner.isErased()) {
      // A client that is denied reports again only when its copies change.
      owesReport |= result.denial().isEmpty();
      endRound(size);
      return;
    }
    Instructions instructions = ok.value();
    leaderToken = instructions.leaderToken();
    if (!instructions.isAccepted()) {
      owesReport = true;
      isDue |= !report.isFull();
      endRound(size);
      return;
    }
    accepted = lines;
    if (report.intent() == owner.intent()) {
      reliance = Optional.of(instructions.reliance());
      answeredAt = world.now();
    }
    follow(instructions, copies, () -> endRound(size));
    owner.reconciled(shard);
  }

  private void follow(Instructions instructions, Map<BlobId, LocalCopy> copies, Runnable done) {
    Map<BlobId, Notice.Kind> notices = new HashMap<>();
    instructions.notices().forEach(notice -> notices.put(notice.id(), notice.kind()));
    Map<BlobId, CopyChange> changes = new LinkedHashMap<>();
    for (BlobId id : accepted.keySet()) {
      Optional<Notice.Kind> notice = Optional.ofNullable(notices.get(id));
      if (notice.filter(kind -> kind != Notice.Kind.PUT_RUNNING).isPresent()) {
        owesReport |= duties.contains(id);
        duties.remove(id);
      } else if (notice.isPresent()) {
        // The warning about an unlisted copy ends as soon as the put has listed it.
        owesReport |= retention.isUnlisted(id);
      }
      LocalCopy copy = copies.get(id);
      if (copy == null) {
        // Its download may have begun since, and the next report then shows the copy.
        continue;
      }
      retention.decide(copy, notice).ifPresent(change -> changes.put(id, change));
      if (notice.isEmpty()) {
        duties.resumePinned(copy);
      }
    }
    instructions.assigned().forEach(duties::add);
    isDue |= !instructions.assigned().isEmpty();
    owesReport |= changes.values().stream().anyMatch(change -> change != CopyChange.ESTABLISH);
    owner.store.change(changes, done);
  }

  private void endRound(int reportSize) {
    world.after(
        Duration.ofNanos(DELAY_PER_LINE * reportSize),
        () -> {
          isBusy = false;
          if (isDue) {
            reportChanges();
          } else if (owner.isMember && (owesReport || isDeparting())) {
            boolean isUrgent = owesReport || awaitsCopies() || mayHaveLastCopies();
            timer =
                world.after(
                    isUrgent ? CopyReporter.SHORT_INTERVAL : DEPARTURE_INTERVAL, this::prompt);
          } else if (owesReport || duties.hasFailures() || lacksPinnedPieces()) {
            timer = world.after(BlobsConfig.REPORT_INTERVAL, this::prompt);
          }
        });
  }

  private boolean isDeparting() {
    return owner.intent() != NodePlan.STAY && awaitsConsent();
  }

  boolean awaitsConsent() {
    return !hasConsent && (hasCopies() || duties.size() > 0);
  }

  /** Most shards consent to a stop in a heartbeat. Only a report tells what the others need. */
  void stopAnswered(boolean lacksCopies) {
    if (!lacksCopies && hasReport()) {
      hasConsent = true;
    } else if (awaitsConsent() && reliance.isEmpty() && !isBusy) {
      prompt();
    }
  }

  private boolean lacksPinnedPieces() {
    return !accepted.isEmpty() && copies().anyMatch(copy -> copy.isPinned() && !copy.isComplete());
  }

  private Stream<LocalCopy> copies() {
    return local.stream().flatMap(copies -> copies.values().stream());
  }

  private boolean hasCopies() {
    return local.map(copies -> !copies.isEmpty()).orElse(true);
  }

  /** Returns whether the shard has accepted a report that is not empty. */
  boolean hasReport() {
    return !accepted.isEmpty();
  }

  /** Returns whether that report has an assignment or a durable copy. */
  boolean hasDurableReport() {
    return accepted.values().stream().anyMatch(line -> line.ticket() != 0);
  }

  void intentChanged() {
    reliance = Optional.empty();
    answeredAt = world.now();
    if (awaitsConsent() && !(owner.intent() == NodePlan.STOP && hasDurableReport())) {
      prompt();
    }
  }

  /** Returns whether a leaving node has durable copies that another node can take over. */
  boolean awaitsHandOver() {
    return mayBeHolder() && reliance.map(Reliance::hasSuccessor).orElse(true);
  }

  /** Returns whether a stopping node must wait for copies that other nodes are about to make. */
  boolean awaitsCopies() {
    return !hasConsent
        && mayBeHolder()
        && isResponding()
        && reliance.map(latest -> latest.awaited() > 0).orElse(true);
  }

  /** Returns false only if the shard has just said so, or if there are no copies. */
  boolean mayHaveLastCopies() {
    return !hasConsent
        && hasCopies()
        && !(isResponding() && reliance.filter(last -> last.lastCopies() == 0).isPresent());
  }

  private boolean mayBeHolder() {
    return local.isEmpty()
        || duties.size() > 0
        || copies()
            .anyMatch(copy -> copy.isDurable() && !retention.isUnlisted(copy.manifest().id()));
  }

  private boolean isResponding() {
    return world.now() - answeredAt < CopyReporter.CATALOG_TIMEOUT_NANOS;
  }

  /** Returns the ids of the copies of the latest round. */
  List<BlobId> ids() {
    return copies().map(copy -> copy.manifest().id()).toList();
  }
}
