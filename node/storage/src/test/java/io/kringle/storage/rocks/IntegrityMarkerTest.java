package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.Integrity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a start concludes from the marker that the previous run has left. */
final class IntegrityMarkerTest {
  @TempDir Path directory;

  private IntegrityMarker start(String cache) throws IOException {
    return IntegrityMarker.read(directory, Optional.of(cache));
  }

  @Test
  void unsyncedWritesSurviveOnlyInTheSamePageCache() throws IOException {
    start("first").beginUnsyncedWrites();

    assertThat(start("first").integrity()).isEqualTo(Integrity.INTACT);
    assertThat(start("second").integrity()).isEqualTo(Integrity.TRUNCATED);
  }

  @Test
  void anUnknownPageCacheIsNeverTheSame() throws IOException {
    IntegrityMarker.read(directory, Optional.empty()).beginUnsyncedWrites();

    assertThat(IntegrityMarker.read(directory, Optional.empty()).integrity())
        .isEqualTo(Integrity.TRUNCATED);
  }

  @Test
  void aFailedSyncMayHaveLostWritesInTheSamePageCache() throws IOException {
    IntegrityMarker marker = start("first");
    marker.beginUnsyncedWrites();
    marker.syncFailed();

    assertThat(start("first").integrity()).isEqualTo(Integrity.TRUNCATED);
  }

  @Test
  void recordingTheVerdictKeepsWatchOverLaterWrites() throws IOException {
    start("first").beginUnsyncedWrites();
    IntegrityMarker marker = start("second");
    marker.beginUnsyncedWrites();
    marker.record(Integrity.INTACT);

    assertThat(start("second").integrity()).isEqualTo(Integrity.INTACT);
    assertThat(start("third").integrity()).isEqualTo(Integrity.TRUNCATED);
  }

  @Test
  void aPowerFailureDoesNotHideDamage() throws IOException {
    IntegrityMarker marker = start("first");
    marker.record(Integrity.DAMAGED);
    marker.beginUnsyncedWrites();

    assertThat(start("second").integrity()).isEqualTo(Integrity.DAMAGED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "INTACT", "INTÄCT\n"})
  void anUnreadableMarkerMeansAPossibleLoss(String text) throws IOException {
    Files.writeString(directory.resolve(IntegrityMarker.NAME), text);

    assertThat(start("first").integrity()).isEqualTo(Integrity.TRUNCATED);
  }

  @Test
  void decodesLargeDeviceNumbers() {
    assertThat(PageCache.deviceNumbers(0x700)).isEqualTo("7:0");
    assertThat(PageCache.deviceNumbers(0x11032c)).isEqualTo("259:300");
  }
}
