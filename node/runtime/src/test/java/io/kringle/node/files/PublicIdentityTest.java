package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kringle.common.io.Logs;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("it reads the log")
class PublicIdentityTest {

  /** A try takes a millisecond here. */
  @Test
  void logsProgressOfProofOfWorkAfterOneSecond() {
    Logger log = (Logger) LoggerFactory.getLogger(PublicIdentity.class);
    log.setLevel(Level.INFO);
    ListAppender<ILoggingEvent> notified = new ListAppender<>();
    notified.start();
    Logs.flush();
    log.addAppender(notified);
    long[] tried = {0};
    var progress =
        new PublicIdentity.Progress(
            new ProofOfWork(20), () -> Duration.ofMillis(tried[0]).toNanos());
    while (tried[0] < 12_000) {
      progress.accept(++tried[0]);
    }
    Logs.flush();
    log.detachAppender(notified);
    log.setLevel(null);

    assertThat(notified.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(line(1_000), line(11_000));
  }

  private static String line(long tried) {
    return "computing the proof of work for the node's id: %d nonces tried, about 1048576 needed (kringle.security.id-work = 20)"
        .formatted(tried);
  }

  /** As after a start at which the clock was ahead. */
  @Test
  void signedAddressTimestampIncreasesEvenIfClockWentBack(@TempDir Path data) throws IOException {
    SigningKey key = SigningKey.create();
    // Real time: the test has a day to finish.
    long ahead = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
    Files.writeString(data.resolve("node.nonce"), "1 " + ahead);
    Peer self = new Peer(ProofOfWork.id(key, 1), new Endpoint("203.0.113.1", 7400), 1);

    for (int start = 1; start <= 2; start++) {
      PublicIdentity identity = new PublicIdentity(key, Optional.of(data), new ProofOfWork(0));
      assertThat(identity.signatures(self).own().since()).isEqualTo(ahead + start);
    }
  }

  @Test
  void interruptAbortsProofOfWork() {
    PublicIdentity endless =
        new PublicIdentity(SigningKey.create(), Optional.empty(), new ProofOfWork(64));
    Thread.currentThread().interrupt();

    assertThatThrownBy(endless::credentials).hasMessageContaining("interrupted while");
    assertThat(Thread.interrupted()).isTrue();
  }
}
