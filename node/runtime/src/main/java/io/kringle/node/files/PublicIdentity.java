package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.identity.AddressSignatures;
import io.kringle.ring.identity.Credentials;
import io.kringle.ring.identity.ProofOfWork;
import io.kringle.ring.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity of a node in a public ring: its key, and the nonce that gives the key an id which
 * has cost work. The file {@code node.nonce} of the data directory has the nonce, and the time at
 * which the node has last signed its address. Not thread-safe.
 */
final class PublicIdentity {
  private static final Logger LOG = LoggerFactory.getLogger(PublicIdentity.class);

  private final SigningKey key;
  private final Optional<Path> file;
  private final ProofOfWork asked;
  private Optional<Kept> kept = Optional.empty();

  /**
   * What the file has.
   *
   * @param since the time of the last signed address, in milliseconds since 1970; 0: there is none
   */
  private record Kept(long nonce, long since) {
    static Kept parse(String line) {
      String[] numbers = line.strip().split(" ", -1);
      if (numbers.length != 2) {
        throw new NumberFormatException(
            "it has not two numbers; delete it, and the node finds them again");
      }
      return new Kept(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }

    String line() {
      return nonce + " " + since + "\n";
    }
  }

  /**
   * An identity that may not have been worked for yet.
   *
   * @param data the directory of the node; empty: the work is done again at each start
   */
  PublicIdentity(SigningKey key, Optional<Path> data, ProofOfWork asked) {
    this.key = key;
    this.file = data.map(directory -> directory.resolve("node.nonce"));
    this.asked = asked;
  }

  /** What the node shows to its peers; at the first call it may have to work for its id. */
  Credentials credentials() {
    return Credentials.withProofOfWork(key, identity().nonce, asked);
  }

  /**
   * Signs the address of the node, which is there from now on. Of two signed addresses others take
   * the later one, so this one is later than the last, also where the clock was set back.
   */
  PeerSignatures signatures(Peer self) {
    long nonce = identity().nonce;
    long since = Math.max(System.currentTimeMillis(), identity().since + 1);
    keep(new Kept(nonce, since));
    return new AddressSignatures(key, nonce, asked, self, since);
  }

  /**
   * Whether the node has this id, and has worked for it already. If the file was lost, the same
   * work finds the same nonce again.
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

  /** What an earlier start has found, if it is enough. */
  private Optional<Kept> stored() {
    if (file.filter(Files::exists).isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Kept.parse(Files.readString(file.get())))
          .filter(read -> asked.isValid(key, read.nonce));
    } catch (IOException | NumberFormatException unusable) {
      throw unusable(file.get(), unusable);
    }
  }

  private void keep(Kept present) {
    kept = Optional.of(present);
    file.ifPresent(place -> write(place, present.line()));
  }

  private static void write(Path place, String line) {
    try {
      AtomicFile.write(place, line.getBytes(US_ASCII));
    } catch (IOException unwritable) {
      throw unusable(place, unwritable);
    }
  }

  private static KringleException unusable(Path place, Exception reason) {
    return ApiFailures.cannotStart(
        "cannot use " + place + ": " + CredentialFiles.reason(reason), reason);
  }

  private long search() {
    try {
      return asked.search(key, new Progress(asked, System::nanoTime));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw ApiFailures.cannotStart("interrupted while the node worked for its id", interrupted);
    }
  }

  /** Tells an operator now and then why the node is not there yet. */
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
            "the node works for its id: {} nonces tried, and one in {} will do"
                + " (kringle.security.id-work = {})",
            tried,
            1L << asked.bits(),
            asked.bits());
      }
    }
  }
}
