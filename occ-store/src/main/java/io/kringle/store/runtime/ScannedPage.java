package io.kringle.store.runtime;

import io.kringle.IdRange;
import io.kringle.ScanOptions;
import io.kringle.common.Result;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Arc;
import io.kringle.store.protocol.KeyValues;
import java.util.List;
import java.util.function.Consumer;

/** A page of a scan, with the ranges that it has skipped. */
record ScannedPage(KeyValues.Page page, List<IdRange> missing) {
  /** Reads a page. A partial scan first finds out which ranges are unavailable. */
  static void read(
      ProtocolStack stack,
      KeyValues values,
      ScanOptions options,
      boolean keysOnly,
      Consumer<Result<ScannedPage>> done) {
    Consumer<List<Arc>> scan =
        skipped ->
            values.scan(
                options,
                keysOnly,
                skipped,
                result -> done.accept(result.map(page -> of(page, skipped))));
    if (options.partial()) {
      stack.unavailableRanges(options.after().isPresent(), scan);
    } else {
      scan.accept(List.of());
    }
  }

  private static ScannedPage of(KeyValues.Page page, List<Arc> skipped) {
    return new ScannedPage(
        page,
        skipped.stream()
            .map(arc -> new IdRange(arc.from().toString(), arc.to().toString()))
            .toList());
  }
}
