package io.kringle.http;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.WriteResult;
import io.kringle.auth.Tokens;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Keeps the tokens of a {@link FakeGateway} in a map. */
public final class MemoryTokens {
  private MemoryTokens() {}

  public static Tokens install(FakeGateway gateway) {
    Map<String, byte[]> records = new TreeMap<>();
    Function<String, StoreEntry> read =
        key -> new StoreEntry(key, 1, Optional.ofNullable(records.get(key)));
    Stub<KringleStore> store = new Stub<>(KringleStore.class);
    store.computes("put", with -> written(records.put((String) with[0], (byte[]) with[1]) == null));
    store.computes("delete", with -> written(records.remove((String) with[0]) != null));
    store.computes("get", with -> read.apply((String) with[0]));
    store.computes(
        "scan",
        with ->
            new StorePage(
                records.keySet().stream().map(read).toList(), Optional.empty(), List.of()));
    return gateway.context.frontend().shared(Tokens.class, () -> new Tokens(store.instance()));
  }

  private static WriteResult written(boolean isWritten) {
    return new WriteResult(isWritten, 1, true, false);
  }
}
