package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException.Kind;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Copies the records of one ring to another. */
final class LiveBackupsTest {
  private final VirtualRing target = new VirtualRing(1);
  private final BackupService backups = target.node(0).feature(BackupService.class);
  private final BackupVerifier verifier = new BackupVerifier();

  private List<byte[]> backUp(String... keys) {
    VirtualRing source = new VirtualRing(1);
    Arrays.stream(keys).forEach(key -> source.put(key, "saved"));
    List<byte[]> pages = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      BackupService.Page page =
          source.get(source.node(0).feature(BackupService.class).read(cursor));
      if (page.first()) {
        verifier.startSection(new Arc(Id.ofHex(page.from()), Id.ofHex(page.to())));
      }
      verifier.page(page.content());
      if (page.last()) {
        verifier.finishSection();
      }
      pages.add(page.content());
      cursor = page.next();
    } while (cursor.isPresent());
    assertThat(verifier.finish().records()).isEqualTo(keys.length);
    return pages;
  }

  private List<String> warnings() {
    return target.get(target.node(0).health()).warnings();
  }

  @Test
  void aRestoreClosesTheRingUntilItHasWrittenAllRecords() {
    List<byte[]> pages = backUp("a", "b");
    RestorePlan plan = verifier.plan(7, Instant.EPOCH, 0);

    target.get(backups.begin(plan));
    pages.forEach(page -> target.get(backups.write(plan, page)));
    assertThat(warnings()).anyMatch(line -> line.contains("until a restore"));
    target.get(backups.finish(plan));

    assertThat(warnings()).noneMatch(line -> line.contains("until a restore"));
    assertThat(target.read("a")).contains("saved");
    assertThat(target.read("b")).contains("saved");
  }

  @Test
  void aMergeWritesOnlyTheKeysWithItsPrefix() {
    List<byte[]> pages = backUp("in/a", "out/a");
    RestorePlan plan = verifier.plan(7, Instant.EPOCH, 0);

    int merged =
        pages.stream().mapToInt(page -> target.get(backups.merge(plan, "in/", page))).sum();

    assertThat(merged).isOne();
    assertThat(target.read("in/a")).contains("saved");
    assertThat(target.read("out/a")).isEmpty();
  }

  @Test
  void theNumberOfAReplicaMustBeHexadecimal() {
    assertThat(target.failure(backups.discardSetAside("xyz")))
        .hasMessageContaining("16 hexadecimal digits");
    assertThat(target.failure(backups.readSetAside("1".repeat(17), Optional.empty())))
        .hasMessageContaining("16 hexadecimal digits");
    assertThat(target.failure(backups.discardSetAside("f".repeat(16))))
        .matches(failure -> failure.kind() == Kind.INVALID)
        .hasMessageNotContaining("hexadecimal");
  }

  @Test
  void aClientCannotBackUp() {
    BackupService ofClient = target.addClient().feature(BackupService.class);

    assertThat(target.failure(ofClient.read(Optional.empty())))
        .hasMessageContaining("through a member");
  }
}
