package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory that is in use is copied, and a second node started on the copy. */
@Tag("long")
class CopiedDirectoryTest {
  @TempDir Path temporary;
  private final List<Kringle> nodes = new ArrayList<>();

  private void startThree() {
    Kringle first = start(temporary.resolve("node-0"));
    start(temporary.resolve("node-1"), first.endpoint());
    start(temporary.resolve("node-2"), first.endpoint());
    awaitRingOf(3);
    Await.join(first.store().put("key", "value"));
  }

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::close);
  }

  private Kringle start(Path data, String... seeds) {
    Kringle node =
        Kringle.builder().data(data).listen(FreeAddresses.one()).seeds(seeds).startAndWait();
    nodes.add(node);
    return node;
  }

  private void awaitRingOf(int size) {
    Await.await()
        .until(() ->
            nodes.stream()
                .allMatch(node ->
                    Await.join(node.members().list(Duration.ofSeconds(5))).reports().size()
                        == size));
  }

  /** Of a node that rests for the moment of the copy, and then goes on at its address. */
  private Path copyOf(int number) throws IOException {
    Path from = temporary.resolve("node-" + number);
    Path to = temporary.resolve("copy");
    String endpoint = nodes.get(number).endpoint();
    nodes.remove(number).close();
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    nodes.add(number, Kringle.builder().data(from).listen(endpoint).startAndWait());
    awaitRingOf(nodes.size());
    return to;
  }

  @Test
  void nodeOnCopiedDirectoryIsRefusedWhileOriginalRuns() throws IOException {
    startThree();
    Path copy = copyOf(2);
    Kringle original = nodes.get(2);
    for (String[] seeds : new String[][] {{nodes.get(0).endpoint()}, {}}) {
      assertThatThrownBy(() -> Kringle.builder().data(copy).seeds(seeds).startAndWait())
          .isInstanceOf(KringleException.class)
          .hasMessageContaining("node " + original.id() + " is running at " + original.endpoint());
    }
    awaitRingOf(3);
    assertThat(Await.join(original.store().put("key", "two")).written()).isTrue();
    for (Kringle node : nodes) {
      assertThat(Await.join(node.store().get("key")).text()).contains("two");
    }
  }

  @Test
  void copyOfSingleNodeStartsOnlyAfterOriginalStops() throws IOException {
    Kringle first = start(temporary.resolve("node-0"));
    Await.join(first.store().put("key", "value"));
    Path copy = copyOf(0);
    Kringle original = nodes.get(0);
    assertThatThrownBy(() -> Kringle.builder().data(copy).startAndWait())
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("node " + original.id() + " is running at " + original.endpoint());
    assertThat(Await.join(original.store().put("key", "two")).written()).isTrue();

    nodes.remove(0).close();
    Kringle moved = start(copy);
    assertThat(Await.join(moved.store().get("key")).text()).contains("value");
  }

  @Test
  void acceptsMovedNodeAtItsNewAddress() {
    startThree();
    Kringle original = nodes.remove(2);
    String before = original.endpoint();
    original.close();
    Kringle moved = start(temporary.resolve("node-2"));
    assertThat(moved.id()).isEqualTo(original.id());
    assertThat(moved.endpoint()).isNotEqualTo(before);
    awaitRingOf(3);
    assertThat(Await.join(moved.store().get("key")).text()).contains("value");
  }
}
