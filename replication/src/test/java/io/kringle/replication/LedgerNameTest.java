package io.kringle.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ring.Id;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limits of a ledger's name, and its position on the ring. */
final class LedgerNameTest {
  @Test
  void namesThatDifferOnlyInTheirPartsHaveDifferentIds() {
    assertThat(
            List.of(
                LedgerName.of("ab"),
                LedgerName.of("a", "b"),
                LedgerName.of("", "ab"),
                LedgerName.of("ab", ""),
                LedgerName.of("a", "", "b")))
        .map(LedgerName::id)
        .doesNotHaveDuplicates()
        .startsWith(Id.ofKey("ab"));
  }

  @Test
  void aNameHasOneToFourBoundedParts() {
    for (List<String> parts :
        List.of(List.<String>of(), Collections.nCopies(5, "a"), List.of("a".repeat(1_025)))) {
      assertThatThrownBy(() -> new LedgerName(parts)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
