package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failures of TLS are explained in Kringle's words, whatever the JDK says. */
final class ConnectionFailuresTest {
  private static final int ALERT = 21;

  /** Returns the failures of a client whose hello is answered with one record of two bytes. */
  private static List<SSLException> failures(int type, int content)
      throws NoSuchAlgorithmException {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer record = ByteBuffer.wrap(new byte[] {(byte) type, 3, 3, 0, 2, 2, (byte) content});
    try {
      client.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(1 << 16));
      client.unwrap(record, ByteBuffer.allocate(1 << 16));
      return List.of();
    } catch (SSLException failure) {
      return List.of(failure);
    }
  }

  @Test
  @Tag("integration")
  void noAlertOrUnexpectedRecordIsQuoted() throws NoSuchAlgorithmException {
    List<SSLException> all = new ArrayList<>();
    for (int alert = 0; alert <= 120; alert += 2) {
      all.addAll(failures(ALERT, alert));
    }
    for (int type = ALERT - 2; type <= ALERT + 4; type++) {
      all.addAll(failures(type, 0));
    }

    assertThat(all)
        .hasSizeGreaterThan(50)
        .map(ConnectionFailures::explain)
        .isSubsetOf(
            ConnectionFailures.TLS_FAILED,
            ConnectionFailures.CLOSED,
            ConnectionFailures.NO_TLS,
            ConnectionFailures.OTHER_PROTOCOL);
  }

  @Test
  void peerThatGivesUpDuringTheHandshakeHasClosedTheConnection() {
    String text =
        "Insufficient buffer remaining for AEAD cipher fragment (2). Needs to be more than tag size"
            + " (16)";

    assertThat(ConnectionFailures.explain(new SSLException(text, new BadPaddingException(text))))
        .isEqualTo(ConnectionFailures.CLOSED);
  }
}
