package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A name lies in the shard of its blob, so the leader of that shard sends requests to itself. */
class SharedShardTest extends BlobRing {
  private static final String NAME = "report-1577";
  private static final String CONTENT = "hello";

  @Test
  @Tag("integration")
  void aRestoredNameFindsItsBlobAlsoUnderTheNextLeader() {
    start(3, 1);
    BlobId id = put(0, CONTENT, BlobOptions.DEFAULT.name(NAME));
    assertThat(CatalogShards.of(NAME)).isEqualTo(CatalogShards.of(id));
    List<byte[]> pages = backUp();
    destroy();

    start(3, 2);
    restore(pages);
    put(0, CONTENT);

    assertThat(get(at(0).info(NAME)).id()).isEqualTo(id.hex());
    int leader = shardLeader(CatalogShards.of(id));
    ring.crash(leader);
    run(20);
    assertThat(get(at((leader + 1) % 3).info(id.hex())).names()).containsExactly(NAME);
  }

  private List<byte[]> backUp() {
    List<byte[]> pages = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      BackupService.Page page = get(ring.node(0).feature(BackupService.class).read(cursor));
      pages.add(page.content());
      cursor = page.next();
    } while (cursor.isPresent());
    return pages;
  }

  private void restore(List<byte[]> pages) {
    BackupService backups = ring.node(0).feature(BackupService.class);
    RestorePlan plan = RestorePlan.skipping(16, 1, 0, 0);
    get(backups.begin(plan));
    pages.forEach(page -> get(backups.write(plan, page)));
    get(backups.finish(plan));
  }
}
