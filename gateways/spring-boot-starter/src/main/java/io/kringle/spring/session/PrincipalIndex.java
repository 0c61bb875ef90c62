package io.kringle.spring.session;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.Update;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Lists the session ids of each user. An entry is one record that expires, so a user may have any
 * number of sessions, and nothing needs cleaning. An entry may outlive its session; the session's
 * own record decides. Thread-safe; all methods block.
 */
record PrincipalIndex(KringleStore store, String prefix) {

  /** Keeps an entry for at least the given time. A concurrent, shorter extension cannot undo it. */
  void extend(String principal, String id, Duration time, Instant end) {
    long until = end.toEpochMilli();
    byte[] entry = (id + " " + until).getBytes(StandardCharsets.UTF_8);
    store
        .update(
            key(principal, id),
            old ->
                old.filter(bytes -> endOf(bytes) >= until).isPresent()
                    ? Update.none()
                    : Update.set(entry).withTimeToLive(time))
        .await();
  }

  void expire(String principal, String id, Duration time) {
    store.expire(key(principal, id), time).await();
  }

  void remove(String principal, String hashOfId) {
    store.delete(prefixOf(principal) + hashOfId).await();
  }

  List<String> idsOf(String principal) {
    Queue<StoreEntry> entries = new ConcurrentLinkedQueue<>();
    store.forEach(prefixOf(principal), entries::add).await();
    return entries.stream()
        .map(StoreEntry::text)
        .flatMap(Optional::stream)
        .map(text -> text.split(" ", 2)[0])
        .toList();
  }

  /** Returns 0 for an entry that is not one, so that it is replaced. */
  private static long endOf(byte[] entry) {
    String text = new String(entry, StandardCharsets.UTF_8);
    try {
      return Long.parseLong(text.substring(text.indexOf(' ') + 1));
    } catch (NumberFormatException junk) {
      return 0;
    }
  }

  private String prefixOf(String principal) {
    return prefix + SessionRecords.hash(principal) + "/";
  }

  private String key(String principal, String id) {
    return prefixOf(principal) + SessionRecords.hash(id);
  }
}
