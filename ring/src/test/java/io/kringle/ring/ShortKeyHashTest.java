package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ShortKeyHashTest {
  @Test
  void idsAreTheSha1OfInputsOfEveryLength() throws NoSuchAlgorithmException {
    MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] bytes = new byte[i % (2 * ShortKeyHash.MAX_BYTES)];
      random.nextBytes(bytes);
      assertThat(Id.hash(bytes).toBytes())
          .as("%d bytes", bytes.length)
          .isEqualTo(sha1.digest(bytes));
    }
  }
}
