package io.kringle.http.model;

import io.kringle.spi.BackupService;
import java.util.Base64;
import java.util.Optional;

/** The JSON documents of backup and restore. */
public final class BackupJson {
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
