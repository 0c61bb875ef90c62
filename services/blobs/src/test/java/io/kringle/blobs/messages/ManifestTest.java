package io.kringle.blobs.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.KringleBlobs;
import io.kringle.common.Sha256;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class ManifestTest {
  @Test
  void aSmallBlobTravelsInItsManifestAndOtherBytesAreRejected() {
    byte[] content = {1, 2, 3};
    Manifest bare = Manifest.of(content.length, Sha256.newDigest().digest(content));
    byte[] encoded = bare.withContent(content).encode();

    Manifest decoded = Manifest.decode(bare.id(), encoded);
    assertThat(decoded.content()).contains(ByteBuffer.wrap(content));
    assertThat(decoded.withoutContent().encode()).isEqualTo(bare.encode());

    encoded[encoded.length - 1]++;
    assertThatIllegalArgumentException().isThrownBy(() -> Manifest.decode(bare.id(), encoded));
  }

  private static Manifest ofLength(long length) {
    return Manifest.of(length, new byte[Manifest.piecesFor(length) * Manifest.HASH_BYTES]);
  }

  @Property(tries = 200)
  void piecesCoverTheBlob(@ForAll @LongRange(max = KringleBlobs.MAX_LENGTH) long length) {
    Manifest manifest = Manifest.decode(ofLength(length).id(), ofLength(length).encode());

    assertThat(IntStream.range(0, manifest.pieces()).mapToLong(manifest::pieceLength).sum())
        .isEqualTo(length);
    assertThat(manifest.pieces()).isBetween(length < 16 << 20 ? 0 : 1024, Manifest.MAX_PIECES);
  }

  @Property(tries = 200)
  void anyChangedBitIsRejected(@ForAll @IntRange(max = 76 * 8 - 1) int bit) {
    Manifest manifest = ofLength(20_000);
    byte[] forged = manifest.encode();
    forged[bit / 8] ^= (byte) (1 << bit % 8);

    assertThatIllegalArgumentException().isThrownBy(() -> Manifest.decode(manifest.id(), forged));
  }

  @Example
  void theIdOfTheEmptyBlobIsStable() {
    assertThat(ofLength(0).id().hex())
        .isEqualTo("ff21f934316a4784c368ede30ad893b96e81652da81ecd2f538646373bbebc33");
  }
}
