package io.kringle.http.model;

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

  /** The response of {@code POST /v1/restore/begin}. */
  public record Begun(boolean needsPages) {}

  /** The response of {@code POST /v1/restore/pages}; {@code merged} is 0 without a prefix. */
  public record Written(int merged) {}
}
