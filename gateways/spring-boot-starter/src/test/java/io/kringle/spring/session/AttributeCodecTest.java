package io.kringle.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.validation.MapBindingResult;
import org.springframework.web.servlet.FlashMap;

/** Tests what the filter of deserialization admits. */
final class AttributeCodecTest {
  private final AttributeCodec codec = new AttributeCodec(List.of(), getClass().getClassLoader());

  @Test
  void usualValuesAndFlashAttributesNeedNoSetting() {
    MapBindingResult errors = new MapBindingResult(new HashMap<>(), "form");
    errors.rejectValue("name", "required");
    FlashMap flash = new FlashMap();
    flash.put("errors", errors);
    for (Object value :
        List.of(
            new CopyOnWriteArrayList<>(List.of(flash)),
            Map.of(Locale.UK, new HashSet<>(Set.of(BigDecimal.TEN, URI.create("a:b")))),
            ZonedDateTime.parse("2026-01-01T00:00+01:00[Europe/Oslo]"),
            TimeZone.getTimeZone("Europe/Oslo"),
            GregorianCalendar.from(ZonedDateTime.parse("2026-01-01T00:00Z")),
            new int[][] {{1}},
            new String[] {"a"})) {
      assertThat(codec.decode("a", codec.encode("a", value)).orElseThrow()).isEqualTo(value);
    }
    assertThat(codec.decode("a", codec.encode("a", new IOException("login")))).isPresent();
  }

  @Test
  void aForgedArrayLengthAllocatesNothing() {
    byte[] bytes = codec.encode("a", new long[0]);
    ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, Integer.MAX_VALUE - 8);

    assertThat(codec.decode("a", bytes)).isEmpty();
  }

  private static byte[] forge(Object value) {
    return AttributeCodec.snapshot(value);
  }

  @Test
  void aSetThatContainsItselfReadsAsAbsent() {
    Set<Object> set = new HashSet<>();
    List<Object> list = new ArrayList<>();
    set.add(list);
    list.add(list);

    assertThat(codec.decode("a", forge(set))).isEmpty();
    assertThat(codec.decode("a", forge(list)).isPresent()).isFalse();
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void setsThatTakeForeverToHashReadAsAbsent() {
    Set<Object> root = new HashSet<>();
    Set<Object> left = root;
    Set<Object> right = new HashSet<>();
    for (int depth = 0; depth < 50; depth++) {
      List<Set<Object>> level = List.of(new HashSet<>(Set.of("a")), new HashSet<>());
      left.addAll(level);
      right.addAll(level);
      left = level.get(0);
      right = level.get(1);
    }

    assertThat(codec.decode("a", forge(root)).isPresent()).isFalse();
  }

  private record Wish(Object content) implements Serializable {}

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void recordsThatTakeForeverToHashReadAsAbsent() {
    List<Object> list = new ArrayList<>();
    Set<Object> root = new HashSet<>(Set.of(list));
    Object level = "a";
    for (int depth = 0; depth < 25; depth++) {
      level = new Wish(new ArrayList<>(List.of(level, level, level, level)));
    }
    list.add(level);
    AttributeCodec own = new AttributeCodec(List.of("io.kringle"), getClass().getClassLoader());

    assertThat(own.decode("a", forge(root)).isPresent()).isFalse();
    assertThat(own.decode("a", forge(new Wish(List.of("a"))))).isPresent();
  }

  @Test
  void deepNestingIsRefused() {
    List<Object> outer = new ArrayList<>();
    List<Object> inner = outer;
    for (int depth = 0; depth < 100; depth++) {
      List<Object> next = new ArrayList<>();
      inner.add(next);
      inner = next;
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.encode("a", outer))
        .withMessageContaining("nested more than 64 deep");
  }
}
