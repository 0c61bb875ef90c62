package io.kringle.sagas.http;

import io.kringle.SagaState;
import io.kringle.SagaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The JSON documents of sagas. */
public final class SagaJson {
  /** The maximum of the parameter {@code wait}. */
  public static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private SagaJson() {}

  /** The response to starting a saga; {@code started} is false if it existed. */
  public record Started(String saga, String id, boolean started) {}

  /** The number of sagas in each state. */
  public record Counts(int running, int compensating, int stuck, int completed, int compensated) {
    static Counts of(Map<SagaState, Integer> counts) {
      return new Counts(
          counts.getOrDefault(SagaState.RUNNING, 0),
          counts.getOrDefault(SagaState.COMPENSATING, 0),
          counts.getOrDefault(SagaState.STUCK, 0),
          counts.getOrDefault(SagaState.COMPLETED, 0),
          counts.getOrDefault(SagaState.COMPENSATED, 0));
    }
  }

  /** The response of {@code GET /v1/sagas/{saga}}; the counts cover all sagas of the name. */
  public record SagaList(List<SagaStatus> sagas, Counts counts) {
    static SagaList of(List<SagaStatus> sagas, Map<SagaState, Integer> counts) {
      return new SagaList(sagas, Counts.of(counts));
    }
  }

  /** The response of {@code GET /v1/sagas}. */
  public record NameList(List<String> names) {}
}
