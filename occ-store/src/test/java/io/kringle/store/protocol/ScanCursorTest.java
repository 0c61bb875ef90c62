package io.kringle.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.StringLength;

/** Places in a scan as text. */
class ScanCursorTest {
  @Property
  void cursorRoundTrips(@ForAll @StringLength(max = 300) String key) {
    assertThat(ScanCursor.parse(ScanCursor.write(key))).contains(key);
  }

  @Property
  void parsingArbitraryTextNeverThrows(@ForAll String text) {
    ScanCursor.parse("k." + text)
        .ifPresent(place -> assertThat(ScanCursor.parse(ScanCursor.write(place))).contains(place));
  }
}
