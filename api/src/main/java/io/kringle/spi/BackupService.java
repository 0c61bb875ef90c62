package io.kringle.spi;

import io.kringle.KringleFuture;
import java.util.Optional;

/**
 * Exports all data of a ring page by page for a backup, and imports those pages for a restore. The
 * commands {@code backup} and {@code restore} are built on it, and add the file format. Obtain it
 * with {@code node.feature(BackupService.class)}. Thread-safe.
 *
 * <p>Every call may be repeated after a failure. A call fails with {@code INVALID} if its cursor or
 * page is malformed, and with {@code UNAVAILABLE} if an arc has no leader for 10 s.
 */
public interface BackupService {
  /** The maximum size of the content of a page. */
  int MAX_PAGE_BYTES = 1_000 * 1024;

  /**
   * Reads the next page of a backup. The pages of one <em>section</em> come from a snapshot of one
   * arc, and the sections cover every id exactly once. All snapshots are of one moment, the {@link
   * Page#cut}, and are kept for a minute after each call. If one is lost, the backup starts again
   * with a new cut.
   *
   * @param cursor the previous page's {@link Page#next}; empty to start a backup
   * @param includesCaches whether the backup has the entries of caches; the first call decides
   * @return the page; fails with {@code OVERLOADED} if a leader already serves 8 backups
   */
  KringleFuture<Page> read(Optional<String> cursor, boolean includesCaches);

  /** Reads the next page of a backup without caches. */
  default KringleFuture<Page> read(Optional<String> cursor) {
    return read(cursor, false);
  }

  /** Reads like {@link #read}, but returns a {@link Page#missing} page for an unavailable range. */
  KringleFuture<Page> readAvailable(Optional<String> cursor, boolean includesCaches);

  /**
   * Reads, as a partial backup, a replica that this node has set aside because its range has
   * continued without its data. It has no caches.
   *
   * @param number the hexadecimal number from the node's health warning
   */
  KringleFuture<Page> readSetAside(String number, Optional<String> cursor);

  /**
   * Deletes a replica that this node has set aside; fails with {@code INVALID} if there is none.
   */
  KringleFuture<Void> discardSetAside(String number);

  /**
   * Starts or resumes a restore: closes all arcs to clients until {@link #finish}, and empties the
   * caches.
   *
   * @return false if an earlier run has written all pages, so that only {@link #finish} remains;
   *     fails with {@code REFUSED} if the ring has other data
   */
  KringleFuture<Boolean> begin(RestorePlan plan);

  /**
   * Writes a page of a finished section. Pages may be written in any order, and concurrently. The
   * caller must have verified the backup as a whole. What has expired since the backup is left out,
   * and so are access tokens and sessions, which only {@link #merge} brings back.
   *
   * @return fails with {@code REFUSED} unless this restore has begun and is not finished
   */
  KringleFuture<Void> write(RestorePlan plan, byte[] content);

  /**
   * Opens all arcs to clients. All pages must have been written; fails with {@code INVALID}, and
   * opens no arc, if a ledger lacks items.
   */
  KringleFuture<Void> finish(RestorePlan plan);

  /**
   * Writes those records of a page whose keys have a prefix, over the records of a ring in use.
   * Records that have expired since the backup are left out, and no key expires sooner than before.
   * Access tokens and sessions are left out, unless the prefix selects nothing else.
   *
   * <p>A merge can split transactions and entities, so the caller must have the operator's consent.
   *
   * @return the number of records written
   */
  KringleFuture<Integer> merge(RestorePlan plan, String prefix, byte[] content);

  /**
   * A part of a section of a backup.
   *
   * @param from the first id of the section, as 40 hexadecimal digits
   * @param to the first id after the section; equal to {@code from} for the whole ring
   * @param first whether the page starts a section
   * @param last whether the page finishes its section
   * @param missing whether the page stands for a whole section that could not be read
   * @param content the encoded data; must not be modified
   * @param next the cursor of the next page; empty at the end of the backup
   * @param cut names the snapshots of all sections; empty for a replica that is set aside. If it
   *     differs from that of the previous page, all earlier pages are void
   */
  @SuppressWarnings("ArrayRecordComponent") // Justification: pages are large, and never compared.
  record Page(
      String from,
      String to,
      boolean first,
      boolean last,
      boolean missing,
      byte[] content,
      Optional<String> next,
      Optional<String> cut) {

    /** Creates a page that belongs to no cut. */
    public Page(
        String from,
        String to,
        boolean first,
        boolean last,
        boolean missing,
        byte[] content,
        Optional<String> next) {
      this(from, to, first, last, missing, content, next, Optional.empty());
    }

    /** Returns this page with other content. */
    public Page with(byte[] other) {
      return new Page(from, to, first, last, missing, other, next, cut);
    }
  }
}
