package io.kringle.store.runtime;

import io.kringle.StorePage;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.store.protocol.KeyValues;
import java.util.List;

/** Estimates how many bytes the calls of the store send or receive, for their windows. */
final class CallSizes {
  private CallSizes() {}

  static long of(Write write) {
    return write.key().length() + (write.value().isPresent() ? write.value().get().size() : 0L);
  }

  static long of(KeyValues.Entry entry) {
    return entry.value().isPresent() ? entry.value().get().size() : 0;
  }

  /** Each arc answers with as much as the page then keeps, and a ring has at least three. */
  static long of(StorePage page) {
    return 3
        * page.entries().stream()
            .mapToLong(entry -> entry.value().map(value -> value.length).orElse(0))
            .sum();
  }

  static long ofWrites(List<Write> writes) {
    return writes.stream().mapToLong(CallSizes::of).sum();
  }

  static long ofEntries(List<Result<KeyValues.Entry>> entries) {
    return entries.stream().mapToLong(each -> each.fold(CallSizes::of, _ -> 0L)).sum();
  }
}
