package io.kringle.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Restores a ring's backup with forged rows: records, ledgers and the items of collections. It uses
 * the interface below the file format, whose checksums anybody can compute.
 */
record BackupForgery(List<Content> pages) {
  private static final List<Integer> RARITIES = List.of(2, 6, 20);

  static BackupForgery of(FuzzedRing source) {
    BackupService backups = source.member().feature(BackupService.class);
    List<Content> pages = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      BackupService.Page page = source.get(backups.read(cursor, true));
      pages.add((Content) Corpus.CODEC.get().decode(page.content()));
      cursor = page.next();
    } while (cursor.isPresent());
    return new BackupForgery(pages);
  }

  /** Returns this backup with some rows forged, and each row on a page of its own. */
  BackupForgery forged(FuzzedRing target, RandomGenerator random) {
    int rarity = RARITIES.get(random.nextInt(RARITIES.size()));
    // Most changes to a ledger make the ring refuse the backup, which then tests nothing else.
    int ledgerRarity = random.nextInt(3) == 0 ? 10 : 300;
    List<Content> forged = new ArrayList<>();
    for (Content page : pages) {
      for (Row row : page.rows()) {
        boolean isLedger = row.value() instanceof LedgerHead || row.value() instanceof LedgerItems;
        boolean isForged = random.nextInt(isLedger ? ledgerRarity : rarity) == 0;
        (isForged ? forge(row, page, target, random) : Optional.of(row))
            .ifPresent(one ->
                forged.add(
                    new Content(page.time(), page.wallClock(), page.version(), 0, List.of(one))));
      }
    }
    return new BackupForgery(forged);
  }

  /** Writes all pages that the ring accepts, and returns whether the ring then opens. */
  boolean restore(FuzzedRing target) {
    BackupService backups = target.member().feature(BackupService.class);
    RestorePlan plan = RestorePlan.skipping(1, 1, 0, 0);
    target.get(backups.begin(plan));
    for (Content page : pages) {
      target.get(
          backups.write(plan, Corpus.CODEC.get().encode(page)).exceptionally(refused -> null));
    }
    Optional<Throwable> refusal =
        target.get(backups.finish(plan).handle((done, failure) -> Optional.ofNullable(failure)));
    refusal.ifPresent(failure -> assertThat(failure).hasMessageContaining("are incomplete"));
    return refusal.isEmpty();
  }

  /** Returns this backup without the last batch of each ledger. */
  BackupForgery withoutNewestItems() {
    return new BackupForgery(
        pages.stream()
            .map(page ->
                page.with(page.rows().stream().filter(row -> !isNewest(row, page)).toList()))
            .toList());
  }

  private static boolean isNewest(Row row, Content page) {
    return row.value() instanceof LedgerItems items
        && page.rows().stream()
            .anyMatch(other ->
                other.value() instanceof LedgerHead head
                    && head.last() == items.last()
                    && other.id().equals(row.id()));
  }

  /** Drops a row, or gives it a forged value, a forged key, or the value of another row. */
  private static Optional<Row> forge(
      Row row, Content page, FuzzedRing target, RandomGenerator random) {
    return switch (random.nextInt(10)) {
      case 0 -> Optional.empty();
      case 1 ->
          Optional.of(
              new Row(row.key(), page.rows().get(random.nextInt(page.rows().size())).value()));
      case 2 -> Optional.of(new Row(new HostileValues(random).changed(row.key()), row.value()));
      default ->
          Corpus.decode(target.forger().message(row.value().getClass(), Optional.of(row.value())))
              .map(value -> new Row(row.key(), (Stored) value));
    };
  }
}
