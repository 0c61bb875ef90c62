package io.kringle.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LedgerEpochsTest {
  @Test
  void aPositionIsValidUpToTheStartOfTheNextEpoch() {
    LedgerEpochs epochs = LedgerEpochs.NONE.entering(1, 7).entering(1, 9).entering(17, 30);

    assertThat(epochs.lastKeptOf(0)).isEqualTo(7);
    assertThat(epochs.lastKeptOf(1)).isEqualTo(30);
    assertThat(epochs.lastKeptOf(2)).isEqualTo(30);
    assertThat(epochs.lastKeptOf(17)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aForgottenEpochMakesNoReaderSkipItems() {
    LedgerEpochs epochs = LedgerEpochs.NONE;
    for (int epoch = 1; epoch <= 40; epoch++) {
      epochs = epochs.entering(epoch, 10L * epoch);
    }

    for (int epoch = 0; epoch < 40; epoch++) {
      assertThat(epochs.lastKeptOf(epoch)).isLessThanOrEqualTo(10L * (epoch + 1));
    }
    assertThat(epochs.lastKeptOf(39)).isEqualTo(400);
  }
}
