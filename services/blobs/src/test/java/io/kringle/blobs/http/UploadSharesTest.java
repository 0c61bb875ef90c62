package io.kringle.blobs.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.common.FairShare;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

final class UploadSharesTest {
  private static final int MIB = 1 << 20;

  private final UploadShares shares = new UploadShares();
  private long room = 16L * MIB;

  private UploadShares.Upload begin(String token) {
    return shares.new Upload(token, () -> room);
  }

  /** Returns the MiB that an endless upload writes to the disk. */
  private int fill(UploadShares.Upload upload) throws IOException {
    int written = 0;
    try {
      for (; room > 0; room -= MIB, written++) {
        InputStream part = upload.limit(new ByteArrayInputStream(new byte[MIB]));
        part.readAllBytes();
      }
    } catch (KringleException e) {
      assertThat(e.kind()).isEqualTo(KringleException.Kind.NO_SPACE);
    }
    return written;
  }

  @Test
  void allUploadsOfATokenTogetherLeaveAQuarterUntilTheyEnd() throws IOException {
    UploadShares.Upload first = begin("greedy");
    UploadShares.Upload second = begin("greedy");

    assertThat(fill(first)).isEqualTo(12);
    assertThat(fill(second)).isZero();
    assertThat(fill(begin("modest"))).isEqualTo(3);

    first.close();
    second.close();
    room = 16L * MIB;
    assertThat(fill(begin("greedy"))).isEqualTo(12);
  }

  @Test
  void aCallerWithoutATokenHasNoShare() throws IOException {
    assertThat(fill(begin(FairShare.ANONYMOUS))).isEqualTo(16);
  }
}
