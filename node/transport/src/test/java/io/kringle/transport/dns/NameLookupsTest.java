package io.kringle.transport.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameLookupsTest {
  private static final List<InetAddress> ANSWER = List.of(InetAddress.getLoopbackAddress());

  private final CompletableFuture<List<InetAddress>> hanging = new CompletableFuture<>();

  private List<InetAddress> lookUp(String host) {
    return host.equals("hangs") ? hanging.join() : ANSWER;
  }

  @Test
  void aNameThatHangsDelaysNoOtherNameHoweverOftenItIsAskedFor() {
    NameLookups lookups = new NameLookups(this::lookUp, Duration.ofMinutes(1));
    var stuck = IntStream.range(0, 100).mapToObj(any -> lookups.lookUp("hangs")).toList();

    assertThat(lookups.lookUp("other").join()).isEqualTo(Result.ok(ANSWER));
    assertThat(stuck).noneMatch(CompletableFuture::isDone);
    hanging.complete(ANSWER);
    assertThat(stuck).allMatch(each -> each.join().isOk());
  }

  @Test
  void aLookupThatHangsTimesOut() {
    NameLookups lookups = new NameLookups(this::lookUp, Duration.ofMillis(1));

    assertThat(lookups.lookUp("hangs").join()).asString().contains("does not respond for hangs");
    hanging.complete(ANSWER);
  }

  @Test
  void aSpellingDoesNotReturnBeforeTheCacheOfTheJdkHasDroppedIt() {
    assertThat(LongStream.range(1000, 1060).mapToObj(n -> SystemNames.spelling("k-1.Peers", n)))
        .doesNotHaveDuplicates()
        .allMatch("k-1.Peers"::equalsIgnoreCase);
  }

  @Test
  void aHostsFileGivesAllAddressesOfANameWithIpv4First(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("hosts"),
            "::1 ring\n\n10.0.0.1\tpod RING # a pod\n10.0.0.2 ring2 # ring\nbroken ring\n");

    assertThat(HostsFile.addresses(file, "ring"))
        .containsExactly(
            InetAddress.getAllByName("10.0.0.1")[0], InetAddress.getAllByName("::1")[0]);
  }

  @Test
  void aPodWithBothFamiliesHasOneExternalAddress() throws IOException {
    List<InetAddress> all =
        List.of(
            InetAddress.getByName("fe80::1"),
            InetAddress.getByName("fd00::7"),
            InetAddress.getByName("10.0.0.7"));

    assertThat(LocalAddresses.external(all)).containsExactly("10.0.0.7");
    assertThat(LocalAddresses.external(all.subList(0, 2))).containsExactly("fd00:0:0:0:0:0:0:7");
  }
}
