package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A response that its callback cannot process fails the operation, and not the node. */
class InvalidResponseTest {
  private final Cluster cluster = new Cluster(1);
  private final List<RuntimeException> contained = new ArrayList<>();

  private Result<Object> readAndThrow(RuntimeException fault) {
    cluster.simulation.onContained(contained::add);
    cluster.grow(1);
    Cluster.Node node = cluster.node(0);
    return node.call(done ->
        node.replication
            .records()
            .read(
                "key",
                Cluster.TIMEOUT,
                result ->
                    done.accept(
                        result.map(found -> {
                          throw fault;
                        }))));
  }

  @Test
  void badValueFailsTheOperation() {
    RuntimeException fault = new IndexOutOfBoundsException();

    assertThat(readAndThrow(fault))
        .isEqualTo(
            Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "the response is invalid: " + fault));
    assertThat(contained).containsExactly(fault);
  }

  @Test
  void violatedInvariantIsNotContained() {
    RuntimeException fault = new IllegalStateException("invariant violated");

    assertThatThrownBy(() -> readAndThrow(fault)).hasStackTraceContaining("invariant violated");
    assertThat(contained).isEmpty();
  }
}
