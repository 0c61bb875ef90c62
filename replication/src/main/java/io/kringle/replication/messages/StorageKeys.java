package io.kringle.replication.messages;

import io.kringle.Names;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Id;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where things lie: a record at the hash of its key, a ledger with its items at the ledger's id,
 * and the items of an item collection at the collection's, under keys that say so. Those begin with
 * U+10FFFF, which is no character and so begins no key of a record.
 */
public final class StorageKeys {
  private static final String LEDGER = Names.RESERVED;
  private static final int HEX = 2 * Id.BYTES;
  private static final String COLLECTION = LEDGER + "s";

  /** Of a ledger, one of its items, or one of an item collection. */
  private static final Pattern RESERVED_KEY =
      Pattern.compile(LEDGER + "s?([0-9a-f]{" + HEX + "})(?:.*)", Pattern.DOTALL);

  private StorageKeys() {}

  /** Whether a key, or all that begin with it, are none that a record may have. */
  public static boolean isReserved(String key) {
    return key.startsWith(LEDGER);
  }

  public static String ofLedger(Id ledger) {
    return LEDGER + ledger;
  }

  /**
   * Of an item, and of those that were appended with it as the first. In the order of the numbers,
   * after the ledger itself.
   */
  public static String ofItem(Id ledger, long sequence) {
    return ofLedger(ledger) + HexFormat.of().toHexDigits(sequence);
  }

  /** Of an item of an item collection. In the order of the items' keys. */
  public static String ofCollectionItem(Id collection, String key) {
    return COLLECTION + collection + key;
  }

  /** The key that an item of an item collection has there; empty if it is something else. */
  public static Optional<String> keyOnCollection(String key) {
    return key.startsWith(COLLECTION)
        ? Optional.of(key.substring(COLLECTION.length() + HEX))
        : Optional.empty();
  }

  /** Where the thing of this key lies, whatever it is. */
  public static ArcStorage.RecordKey of(String key) {
    Matcher reserved = RESERVED_KEY.matcher(key);
    Id id = reserved.matches() ? Id.ofHex(reserved.group(1)) : Id.ofKey(key);
    return new ArcStorage.RecordKey(id, key);
  }
}
