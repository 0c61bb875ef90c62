package io.kringle.node.files;

import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.transport.identity.AddressSignatures;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * The identity of a node in a ring that anyone may join: its key, and the proof-of-work nonce from
 * which its id derives. The file {@code node.nonce} holds the nonce and the time at which the node
 * last signed its address. Not thread-safe.
 */
final class PublicIdentity {
  private static final Logger LOG = Logs.get(PublicIdentity.class);

  private final SigningKey key;
  private final Optional<Path> file;
  private final ProofOfWork asked;
  private Optional<Kept> kept = Optional.empty();

  /**
   * The content of the file; {@code since} is the epoch millisecond of the last signature, or 0.
   */
  private record Kept(long nonce, long since) {
    static Kept parse(String line) {
      String[] numbers = line.strip().split(" ", -1);
      if (numbers.length != 2) {
        throw new NumberFormatException(
            "the file must contain the two numbers of the node's proof of work; delete it, and the"
                + " node recomputes them");
      }
      return new Kept(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }

    String line() {
      return nonce + " " + since + "\n";
    }
  }

  /** Creates an identity. Without a data directory, the proof of work is computed at each start. */
  PublicIdentity(SigningKey key, Optional<Path> data, ProofOfWork asked) {
    this.key = key;
    this.file = data.map(directory -> directory.resolve("node.nonce"));
    this.asked = asked;
  }

  /** Returns the credentials. The first call may compute the proof of work. */
  Credentials credentials() {
    return Credentials.withProofOfWork(key, identity().nonce, asked);
  }

  /**
   * Signs the node's current address. Peers prefer the later of two signed addresses, so the
   * timestamp increases even if the clock was set back.
   */
  PeerSignatures signatures(Peer self) {
    long nonce = identity().nonce;
    long since = Math.max(System.currentTimeMillis(), identity().since + 1);
    keep(new Kept(nonce, since));
    return new AddressSignatures(key, nonce, asked, self, since);
  }

  /**
   * Returns whether the node has a proof of work for this id. If the file was lost, the search
   * finds the same nonce again.
   */
  boolean hasWorkedFor(Id id) {
    boolean isLost = file.filter(Files::exists).isEmpty();
    Optional<Kept> own =
        (isLost ? Optional.of(new Kept(search(), 0)) : stored())
            .filter(found -> ProofOfWork.id(key, found.nonce).equals(id));
    own.filter(found -> isLost).ifPresent(this::keep);
    return own.isPresent();
  }

  private Kept identity() {
    if (kept.isEmpty()) {
      kept = stored();
    }
    if (kept.isEmpty()) {
      keep(new Kept(search(), 0));
    }
    return kept.orElseThrow();
  }

  /** Returns the stored nonce, if its work is sufficient. */
  private Optional<Kept> stored() {
    if (file.filter(Files::exists).isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Kept.parse(Files.readString(file.get())))
          .filter(read -> asked.isValid(key, read.nonce));
    } catch (IOException | NumberFormatException unusable) {
      throw NodeFiles.failure("cannot use " + file.get(), unusable);
    }
  }

  private void keep(Kept present) {
    kept = Optional.of(present);
    file.ifPresent(place -> NodeFiles.write(place, present.line()));
  }

  private long search() {
    try {
      return asked.search(key, new Progress(asked, System::nanoTime));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw ApiFailures.cannotStart(
          "interrupted while computing the proof of work for the node's id", interrupted);
    }
  }

  /** Periodically logs the progress of the proof of work. */
  static final class Progress implements LongConsumer {
    private static final long FIRST = Duration.ofSeconds(1).toNanos();
    private static final long EVERY = Duration.ofSeconds(10).toNanos();

    private final ProofOfWork asked;
    private final LongSupplier nanos;
    private long next;

    Progress(ProofOfWork asked, LongSupplier nanos) {
      this.asked = asked;
      this.nanos = nanos;
      next = nanos.getAsLong() + FIRST;
    }

    @Override
    public void accept(long tried) {
      long now = nanos.getAsLong();
      if (now - next >= 0) {
        next = now + EVERY;
        LOG.info(
            "computing the proof of work for the node's id: {} nonces tried, about {} needed"
                + " (kringle.security.id-work = {})",
            tried,
            1L << asked.bits(),
            asked.bits());
      }
    }
  }
}
