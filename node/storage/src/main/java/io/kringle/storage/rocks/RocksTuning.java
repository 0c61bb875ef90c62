package io.kringle.storage.rocks;

import io.kringle.Durability;
import io.kringle.common.DescriptorShares;
import io.kringle.storage.table.Table;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteOptions;

/** Builds RocksDB's options from {@link RocksMemory} and constants. */
final class RocksTuning implements AutoCloseable {
  private static final long META_MEMTABLE_BYTES = 1L << 20;

  /**
   * A number of memtables, or of files in level 0, that is out of reach. RocksDB would block the
   * event loop at its limits, so {@link WriteThrottle} enforces them instead.
   */
  private static final int UNLIMITED = 1 << 16;

  private static final double BLOOM_BITS_PER_KEY = 10;
  private static final double MEMTABLE_FILTER_SHARE = 0.01;

  /**
   * Bounds the write-ahead logs, in memtables. The metadata changes rarely; without this bound its
   * memtable would pin old write-ahead logs forever.
   */
  private static final int MEMTABLES_IN_WAL = 4;

  /**
   * The size of the first level, and of the input of one compaction, in files. A compaction writes
   * its output before it deletes its input; at RocksDB's default of 1.6 GB it would not fit into
   * the reserve of a full disk.
   */
  private static final int FILES_PER_COMPACTION = 4;

  /** The key index divides one memtable's size, because a small one holds few delete markers. */
  private static final int KEYS_MEMTABLES = 4;

  /** The number of consecutive delete markers that slows a scan noticeably. */
  static final int MANY_DELETES = 1_000;

  /** Four shards. RocksDB's default makes them too small to hold the block of a large value. */
  private static final int CACHE_SHARD_BITS = 2;

  /**
   * A row of this size lies in a blob file, so that compactions rewrite only its key (Lu and others
   * 2016, "WiscKey"). RocksDB's own collection of such files would rewrite the oldest ones even
   * without garbage, so {@link RocksReclaimer} turns it on only when it pays.
   */
  private static final long MIN_BLOB_BYTES = 512;

  private static final long MAX_TABLE_FILE_BYTES = 16 << 20;

  /** The manifest is then rewritten. RocksDB's default of 1 GiB exceeds the reserve of the disk. */
  private static final long MANIFEST_BYTES = 8 << 20;

  private static final long INFO_LOG_BYTES = 1L << 20;
  private static final int INFO_LOG_FILES = 2;
  private static final int OPEN_FILES = 512;

  /** RocksDB divides the open files among this many shards, and rounds each part up. */
  private static final int FILE_SHARDS = 64;

  private final Deque<AbstractNativeReference> handles = new ArrayDeque<>();
  private final long memtableBytes;
  private final long blobCacheBytes;
  private final Cache cache;
  private final BloomFilter filter = keep(new BloomFilter(BLOOM_BITS_PER_KEY));

  final DBOptions database;
  final WriteOptions write;

  RocksTuning(Durability durability, RocksMemory memory, WALRecoveryMode damage) {
    memtableBytes = memory.memtableBytes();
    // The Java API cannot give blocks and blobs one cache.
    blobCacheBytes = memory.cacheBytes() / 2;
    cache = keep(new LRUCache(memory.cacheBytes() - blobCacheBytes, CACHE_SHARD_BITS));
    boolean withoutWal = durability == Durability.MEMORY;
    database =
        keep(withVerifiedLogs())
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setWalRecoveryMode(damage)
            .setMaxTotalWalSize(MEMTABLES_IN_WAL * memtableBytes)
            // Without a write-ahead log, only this keeps batches atomic across tables.
            .setAtomicFlush(withoutWal)
            // A write of the log then does not wait while a write-back fills the memtable. The
            // price is that a snapshot is stable only if no write was running when it was taken.
            .setUnorderedWrite(true)
            // A scan reads each blob file in order, so the system's read-ahead must stay on.
            .setAdviseRandomOnOpen(false)
            .setMaxOpenFiles(
                DescriptorShares.TABLE_FILES.fit(OPEN_FILES) / FILE_SHARDS * FILE_SHARDS)
            .setMaxManifestFileSize(MANIFEST_BYTES)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxLogFileSize(INFO_LOG_BYTES)
            .setKeepLogFileNum(INFO_LOG_FILES)
            .setStatsDumpPeriodSec(0);
    write = keep(new WriteOptions()).setDisableWAL(withoutWal);
  }

  /**
   * Makes each write-ahead log record where the previous one ended, so that a missing or short log
   * is detected. The Java API has no method for this option.
   */
  private DBOptions withVerifiedLogs() {
    Properties option = new Properties();
    option.setProperty("track_and_verify_wals", "true");
    DBOptions options = DBOptions.getDBOptionsFromProps(keep(new ConfigOptions()), option);
    if (options == null) {
      throw new IllegalStateException("RocksDB does not support the option " + option);
    }
    return options;
  }

  ColumnFamilyOptions table(Table table) {
    long fileBytes = Math.min(memtableBytes, MAX_TABLE_FILE_BYTES);
    ColumnFamilyOptions options =
        switch (table) {
          case KEYS -> purgingDeletes();
          case RECORDS -> withBlobFiles();
          case META, LOG -> new ColumnFamilyOptions();
        };
    return keep(options)
        .setWriteBufferSize(
            switch (table) {
              case META -> META_MEMTABLE_BYTES;
              case KEYS -> memtableBytes / KEYS_MEMTABLES;
              case LOG, RECORDS -> memtableBytes;
            })
        .setMaxWriteBufferNumber(UNLIMITED)
        .setLevel0SlowdownWritesTrigger(UNLIMITED)
        .setLevel0StopWritesTrigger(UNLIMITED)
        .setSoftPendingCompactionBytesLimit(0)
        .setHardPendingCompactionBytesLimit(0)
        // The write of a new key first looks for its record, in vain.
        .setMemtablePrefixBloomSizeRatio(table == Table.RECORDS ? MEMTABLE_FILTER_SHARE : 0)
        .setMemtableWholeKeyFiltering(true)
        .setTargetFileSizeBase(fileBytes)
        .setMaxBytesForLevelBase(FILES_PER_COMPACTION * fileBytes)
        .setMaxCompactionBytes(FILES_PER_COMPACTION * fileBytes)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(format(table));
  }

  /**
   * A scan steps over each delete marker until a compaction drops it. So a memtable is flushed once
   * a scan has met many in a row, and a file with a run of them is compacted. The Java API has no
   * methods for these options.
   */
  private ColumnFamilyOptions purgingDeletes() {
    Properties option = new Properties();
    option.setProperty("memtable_op_scan_flush_trigger", String.valueOf(MANY_DELETES));
    option.setProperty(
        "table_properties_collectors",
        "{id=CompactOnDeletionCollector;window_size=%s;deletion_trigger=%s}"
            .formatted(MANY_DELETES, MANY_DELETES / 2));
    // With equal compression, a new file that overlaps no other is only moved, markers and all.
    return parse(option)
        .setCompressionPerLevel(
            List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION));
  }

  private ColumnFamilyOptions withBlobFiles() {
    Properties option = new Properties();
    option.setProperty(
        "blob_cache",
        "{capacity=%s;num_shard_bits=%s}".formatted(blobCacheBytes, CACHE_SHARD_BITS));
    return parse(option)
        .setEnableBlobFiles(true)
        .setMinBlobSize(MIN_BLOB_BYTES)
        .setBlobFileSize(memtableBytes)
        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION);
  }

  private ColumnFamilyOptions parse(Properties option) {
    ColumnFamilyOptions options =
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(keep(new ConfigOptions()), option);
    if (options == null) {
      throw new IllegalStateException("RocksDB does not support the options " + option);
    }
    return options;
  }

  /**
   * Partitions indexes and filters. An unpartitioned one grows with its file, and once it exceeds
   * the cache, every read loads it again. The log and the key index are only scanned, so they have
   * no filter.
   */
  private BlockBasedTableConfig format(Table table) {
    BlockBasedTableConfig format =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setCacheIndexAndFilterBlocks(true)
            .setPinTopLevelIndexAndFilter(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    return table == Table.LOG || table == Table.KEYS ? format : format.setFilterPolicy(filter);
  }

  private <T extends AbstractNativeReference> T keep(T handle) {
    handles.push(handle);
    return handle;
  }

  /** Closes the newest object first. Call only after the database is closed. */
  @Override
  public void close() {
    handles.forEach(AbstractNativeReference::close);
  }
}
