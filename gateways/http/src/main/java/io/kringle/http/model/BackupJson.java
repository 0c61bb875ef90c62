package io.kringle.http.model;

import io.kringle.spi.BackupService;
import java.util.Base64;
import java.util.Optional;

/** The JSON documents of backup and restore. */
public final class BackupJson {
  /**
   * Why a merge must be confirmed. Neither a backup nor the ring records which keys belong
   * together.
   */
  public static final String MERGE_WARNING =
      "A merge sets the selected records back to the backup, one by one, and leaves all others as"
          + " they are. It can split transactions: a transfer may be undone in one account and kept"
          + " in the other. It can split entities: messages between merged and other entities may"
          + " be lost or repeated. Only a restore into an empty ring keeps both whole. A merge of"
          + " access tokens makes revoked ones valid again.";

  private BackupJson() {}

  /**
   * The response of {@code POST /v1/backup}: a {@link BackupService.Page}, with its content in
   * Base64.
   */
  public record Page(
      String from,
      String to,
      boolean first,
      boolean last,
      boolean missing,
      String base64,
      Optional<String> next,
      Optional<String> cut) {
    public static Page of(BackupService.Page page) {
      String content = Base64.getEncoder().encodeToString(page.content());
      return new Page(
          page.from(),
          page.to(),
          page.first(),
          page.last(),
          page.missing(),
          content,
          page.next(),
          page.cut());
    }

    public BackupService.Page toApi() {
      return new BackupService.Page(
          from, to, first, last, missing, Base64.getDecoder().decode(base64), next, cut);
    }
  }

  /** The response of {@code POST /v1/restore/begin}. */
  public record Begun(boolean needsPages) {}

  /** The response of {@code POST /v1/restore/pages}; {@code merged} is 0 without a prefix. */
  public record Written(int merged) {}
}
