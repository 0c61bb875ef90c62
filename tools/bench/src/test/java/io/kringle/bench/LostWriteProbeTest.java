package io.kringle.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.WriteResult;
import io.kringle.node.spi.NodeFuture;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Each write is acknowledged as version 5; what a read finds then is up to the test. */
class LostWriteProbeTest {
  private static final String KEY = "key";
  private static final long VERSION = 5;

  private static LostWriteProbe keyOf(UnaryOperator<StoreEntry> read) {
    StoreEntry[] written = new StoreEntry[1];
    Object store =
        Proxy.newProxyInstance(
            LostWriteProbeTest.class.getClassLoader(),
            new Class<?>[] {KringleStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("get")) {
                return completed(read.apply(written[0]));
              }
              written[0] = new StoreEntry(KEY, VERSION, Optional.of((byte[]) arguments[1]));
              return completed(new WriteResult(true, VERSION, true, false));
            });
    return new LostWriteProbe((KringleStore) store, KEY);
  }

  private static <T> KringleFuture<T> completed(T value) {
    return new NodeFuture<T>(() -> {}).follow(CompletableFuture.completedFuture(value));
  }

  private static long missingAfterOneWrite(UnaryOperator<StoreEntry> read) {
    LostWriteProbe key = keyOf(read);
    writeAndReadOnce(key);
    return key.missing();
  }

  private static void writeAndReadOnce(LostWriteProbe key) {
    CompletableFuture<Void> end = key.end();
    key.write();
    end.orTimeout(10, TimeUnit.SECONDS).join();
  }

  @Test
  void reportsNoLossWhenWrittenValueIsRead() {
    assertThat(missingAfterOneWrite(written -> written)).isZero();
  }

  @Test
  void aLaterVersionIsNoLoss() {
    assertThat(
            missingAfterOneWrite(
                written -> new StoreEntry(KEY, VERSION + 1, Optional.of(new byte[1]))))
        .isZero();
  }

  @Test
  void anOlderVersionIsALoss() {
    assertThat(missingAfterOneWrite(written -> new StoreEntry(KEY, VERSION - 1, written.value())))
        .isOne();
  }

  @Test
  void anotherValueUnderTheSameVersionIsALoss() {
    assertThat(
            missingAfterOneWrite(written -> new StoreEntry(KEY, VERSION, Optional.of(new byte[1]))))
        .isOne();
  }

  @Test
  void aVersionThatIsGivenTwiceIsALoss() {
    LostWriteProbe key = keyOf(written -> written);
    writeAndReadOnce(key);
    key.write();
    assertThat(key.missing()).isOne();
  }
}
