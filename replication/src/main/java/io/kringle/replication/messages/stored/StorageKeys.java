package io.kringle.replication.messages.stored;

import io.kringle.Names;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.CollectionKind;
import io.kringle.ring.Id;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the keys under which a replica keeps its data in storage. A record is stored at the hash
 * of its key; a ledger or collection is stored with its items at its own id, under reserved keys.
 * Reserved keys start with the noncharacter U+10FFFF, which no record key does.
 */
public final class StorageKeys {
  private static final String LEDGER = Names.RESERVED;
  private static final int HEX = 2 * Id.BYTES;
  private static final String COLLECTION = LEDGER + "s";
  private static final String VALUE = LEDGER + "v";

  /** Sorts after the keys of all items of a collection. */
  private static final String AFTER_COLLECTION = LEDGER + "t";

  /** Matches the key of a ledger, a ledger item, a collection item or a large value. */
  private static final Pattern RESERVED_KEY =
      Pattern.compile(LEDGER + "[sv]?([0-9a-f]{" + HEX + "})(?:.*)", Pattern.DOTALL);

  private StorageKeys() {}

  /** Whether a key or prefix is reserved, and so unavailable to records. */
  public static boolean isReserved(String key) {
    return key.startsWith(LEDGER);
  }

  public static String ofLedger(Id ledger) {
    return LEDGER + ledger;
  }

  /** Returns the key of the batch that starts at an item. Batches sort in order, after the head. */
  public static String ofItem(Id ledger, long sequence) {
    return ofLedger(ledger) + HexFormat.of().toHexDigits(sequence);
  }

  /** Returns the key of a value of a {@link LargeRecord}. */
  public static String ofValue(Id record, long number) {
    return VALUE + record + HexFormat.of().toHexDigits(number);
  }

  public static boolean isValue(String key) {
    return key.startsWith(VALUE);
  }

  /** Returns the storage key of a collection item. These sort like the items' own keys. */
  public static String ofCollectionItem(Id collection, String key) {
    return COLLECTION + collection + key;
  }

  /** Returns a collection item's own key; empty for any other storage key. */
  public static Optional<String> keyOnCollection(String key) {
    return key.startsWith(COLLECTION)
        ? Optional.of(key.substring(COLLECTION.length() + HEX))
        : Optional.empty();
  }

  /**
   * Whether a stored value is an item of a {@linkplain CollectionKind#isDisposable disposable}
   * collection.
   */
  public static boolean isDisposable(Id id, String key) {
    return key.startsWith(COLLECTION) && CollectionKind.of(id).isDisposable();
  }

  /** Returns the position after which a scan continues if it skips disposable items. */
  public static RecordKey skippingDisposable(RecordKey last) {
    return isDisposable(last.id(), last.key()) ? new RecordKey(last.id(), AFTER_COLLECTION) : last;
  }

  /** Returns the id and key under which any kind of value is stored. */
  public static RecordKey of(String key) {
    Matcher reserved = RESERVED_KEY.matcher(key);
    Id id = reserved.matches() ? Id.ofHex(reserved.group(1)) : Id.ofKey(key);
    return new RecordKey(id, key);
  }
}
