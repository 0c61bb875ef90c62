package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.kringle.replication.Edit;
import io.kringle.replication.Records;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.WriteInterceptor;
import io.kringle.workloads.store.StoreDriver;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation finds wrong results that the futures of the API do not show. */
@Tag("long")
final class HiddenResultsTest {
  private static Optional<String> violation(UnaryOperator<Records> bug) {
    WorldFilter filter =
        new WorldFilter() {
          @Override
          public World around(Peer self, World world, Supplier<Inbound> node) {
            return world;
          }

          @Override
          public Records around(World world, Records records) {
            return bug.apply(records);
          }
        };
    return StoreDriver.WORKLOAD.run(SeedSearch.hectic(1, "", 1, 5).with(filter)).violation();
  }

  @Test
  void findsASecondResponse() {
    assertThat(
            violation(records -> {
              WriteInterceptor twice =
                  (write, timeout, done) ->
                      records.write(
                          write,
                          timeout,
                          write.is(Edit.Increment.class) ? done.andThen(done) : done);
              return twice.around(records);
            }))
        .get(STRING)
        .contains("got a second response");
  }

  @Test
  void findsACallThatNeverCompletes() {
    assertThat(
            violation(records -> {
              WriteInterceptor mute =
                  (write, timeout, done) ->
                      records.write(
                          write, timeout, write.is(Edit.Increment.class) ? result -> {} : done);
              return mute.around(records);
            }))
        .get(STRING)
        .contains("does not complete");
  }
}
