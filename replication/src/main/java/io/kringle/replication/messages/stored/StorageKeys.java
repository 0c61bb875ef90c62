package io.kringle.replication.messages.stored;

import io.kringle.Names;
import io.kringle.common.RequestKey;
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
  /** Marks a key index that may have keys without a record. It sorts after all keys and entries. */
  public static final String STALE = Names.RESERVED + "stale";

  /** The same for the entries of secondary indexes. */
  public static final String STALE_ENTRIES = STALE + "-entries";

  private static final String LEDGER = Names.RESERVED;
  private static final int HEX = 2 * Id.BYTES;
  private static final String COLLECTION = LEDGER + "s";
  private static final String VALUE = LEDGER + "v";

  /** Sorts after the keys of all items of a collection, and starts those of its outdated ones. */
  private static final String AFTER_COLLECTION = LEDGER + "t";

  /** Matches the key of a ledger, a ledger item, a collection item or a large value. */
  private static final Pattern RESERVED_KEY =
      Pattern.compile(LEDGER + "[stv]?([0-9a-f]{" + HEX + "})(?:.*)", Pattern.DOTALL);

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

  /** Returns the key of the holds of a ledger, which sorts after its items. */
  public static String ofHolds(Id ledger) {
    return ofLedger(ledger) + "h";
  }

  /** Returns the key of a {@link LedgerItems.Receipt}, which sorts after the ledger's items. */
  public static String ofReceipt(Id ledger, OpId key, boolean isOfSender) {
    HexFormat hex = HexFormat.of();
    return ofLedger(ledger)
        + (isOfSender ? "rs" : "rk")
        + hex.toHexDigits(key.session())
        + hex.toHexDigits(key.counter());
  }

  /** Returns the key of an upload to a ledger, which sorts after the ledger's items. */
  public static String ofUpload(Id ledger, long upload) {
    return ofLedger(ledger) + "u" + HexFormat.of().toHexDigits(upload);
  }

  /** Whether a key is that of a ledger's holds, receipts, uploads or chunks. */
  public static boolean followsItems(Id ledger, String key) {
    return isReserved(key)
        && key.startsWith(ofLedger(ledger))
        && key.compareTo(ofHolds(ledger)) >= 0;
  }

  /** Returns the key of a chunk, which sorts after its upload. */
  public static String ofChunk(Id ledger, long upload, int number) {
    return ofUpload(ledger, upload) + HexFormat.of().toHexDigits((byte) number);
  }

  /** Returns the key of a value of a {@link LargeRecord}. */
  public static String ofValue(Id record, long number) {
    return VALUE + record + HexFormat.of().toHexDigits(number);
  }

  /** Returns the key of a {@link Stored.WriteReceipt}, which sorts after the record's values. */
  public static String ofReceipt(Id record, RequestKey key) {
    return VALUE + record + "r" + key.name();
  }

  /** Returns the position after the values and receipts of a record. */
  public static RecordKey afterValues(Id record) {
    return new RecordKey(record, VALUE + record + "s");
  }

  /** Whether a key is that of a {@link Stored.WriteReceipt}. */
  public static boolean isWriteReceipt(String key) {
    return isValue(key) && key.startsWith("r", VALUE.length() + HEX);
  }

  /** Whether a row only accompanies a record, as a large value or a receipt. */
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
   * Returns the key under which a replica keeps an item that its snapshot lacks, until it has the
   * rest of the collection. The item may have moved there.
   */
  public static String ofOutdatedItem(Id collection, String key) {
    return AFTER_COLLECTION + collection + key;
  }

  /** Returns an {@linkplain #ofOutdatedItem outdated item}'s own key; empty for any other row. */
  public static Optional<String> keyOfOutdatedItem(String key) {
    return key.startsWith(AFTER_COLLECTION)
        ? Optional.of(key.substring(AFTER_COLLECTION.length() + HEX))
        : Optional.empty();
  }

  /** Returns the position between the items of a collection and its outdated ones. */
  public static RecordKey afterItems(Id collection) {
    return new RecordKey(collection, AFTER_COLLECTION);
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
    return isDisposable(last.id(), last.key()) ? afterItems(last.id()) : last;
  }

  /** Returns the id and key under which any kind of value is stored. */
  public static RecordKey of(String key) {
    Matcher reserved = RESERVED_KEY.matcher(key);
    Id id = reserved.matches() ? Id.ofHex(reserved.group(1)) : Id.ofKey(key);
    return new RecordKey(id, key);
  }
}
