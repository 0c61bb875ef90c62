package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenFailuresTest {
  @ParameterizedTest
  @CsvSource({
    "Address already in use, the port is in use",
    "Address in use, the port is in use",
    "Cannot assign requested address, this machine has no such address",
    "Can't assign requested address, this machine has no such address",
    "Permission denied, this user may not listen"
  })
  void aReasonOfTheSystemIsExplainedWhicheverLibraryReportsIt(String reason, String expected) {
    IOException epoll = new IOException("bind(..) failed with error(-98): " + reason);
    IOException grpc = new IOException("Failed to bind to address", new BindException(reason));

    assertThat(ListenFailures.explain(new CompletionException(epoll))).startsWith(expected);
    assertThat(ListenFailures.explain(grpc)).startsWith(expected);
  }

  @Test
  void anUnknownHostIsExplainedAlthoughItsExceptionHasNoMessage() {
    assertThat(ListenFailures.explain(new UnresolvedAddressException()))
        .isEqualTo(ConnectionFailures.UNKNOWN_HOST);
  }

  @Test
  void anotherFailureKeepsItsOwnExplanation() {
    IOException explained = new IOException("cannot use a.key", new IOException("a.key"));

    assertThat(ListenFailures.explain(new CompletionException(explained)))
        .isEqualTo("cannot use a.key");
  }
}
