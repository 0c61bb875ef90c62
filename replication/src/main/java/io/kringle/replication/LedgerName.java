package io.kringle.replication;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The name of a ledger (a replicated append-only log). Requests carry the name and not the id, so
 * that a member can check what a client may do with the ledger.
 *
 * @param parts 1 to 4 texts of at most 1 024 bytes each, which may be empty
 */
public record LedgerName(List<String> parts) {
  private static final int MAX_PARTS = 4;

  /** Never occurs in UTF-8, so different names have different ids. */
  private static final int SEPARATOR = 0xFF;

  /** Validates the parts. */
  public LedgerName {
    Ranges.within("the number of parts of a ledger's name", parts.size(), 1, MAX_PARTS);
    for (String part : parts) {
      Optional<String> problem = Names.validatePrefix(part);
      if (problem.isPresent()) {
        throw new IllegalArgumentException("the name of a ledger " + problem.get());
      }
    }
    parts = List.copyOf(parts);
  }

  public static LedgerName of(String... parts) {
    return new LedgerName(List.of(parts));
  }

  /** Returns the position of the ledger; {@link Id#ofKey} for a name of one part. */
  public Id id() {
    if (parts.size() == 1) {
      return Id.ofKey(parts.get(0));
    }
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (int i = 0; i < parts.size(); i++) {
      if (i > 0) {
        joined.write(SEPARATOR);
      }
      joined.writeBytes(parts.get(i).getBytes(StandardCharsets.UTF_8));
    }
    return Id.hash(joined.toByteArray());
  }
}
