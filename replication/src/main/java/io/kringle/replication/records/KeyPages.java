package io.kringle.replication.records;

import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Arc;
import java.util.Comparator;
import java.util.List;

/** Lists or counts records in key order. */
record KeyPages(KeyScan scan, boolean countOnly) implements PageSource {
  @Override
  public Comparator<String> order() {
    return KeyScan.ORDER;
  }

  @Override
  public String from() {
    return scan.from();
  }

  @Override
  public int limit() {
    return scan.limit();
  }

  @Override
  public List<Arc> skipped() {
    return scan.skipped();
  }

  @Override
  public ClientMessage request(Arc ids, String from) {
    return new RecordMessage.ScanRequest(
        ids.from(),
        ids.to(),
        scan.prefix(),
        from,
        scan.limit(),
        scan.keysOnly(),
        countOnly,
        scan.withAlarms());
  }

  @Override
  public Result<Share> read(ClientMessage.Reply reply) {
    return reply instanceof RecordMessage.KeyPage page
        ? Result.ok(page.share())
        : Result.failed(ScanRounds.UNEXPECTED);
  }
}
