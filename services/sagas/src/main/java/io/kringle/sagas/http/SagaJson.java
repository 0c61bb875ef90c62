package io.kringle.sagas.http;

import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.http.model.JsonBytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The JSON documents of sagas. */
public final class SagaJson {
  /** The maximum of the parameter {@code wait}. */
  public static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private SagaJson() {}

  /** The status of a saga. An input that is not UTF-8 is in {@code base64}. */
  public record Saga(
      String saga,
      String id,
      SagaState state,
      List<Step> steps,
      String failure,
      String reason,
      long ageMillis,
      Optional<String> input,
      Optional<String> base64) {
    public static Saga of(SagaStatus saga) {
      JsonBytes input = JsonBytes.of(saga.input());
      return new Saga(
          saga.name(),
          saga.id(),
          saga.state(),
          saga.steps().stream().map(Step::of).toList(),
          saga.failure(),
          saga.reason(),
          saga.age().toMillis(),
          input.value(),
          input.base64());
    }
  }

  /** The status of a step. A result that is not UTF-8 is in {@code base64}. */
  public record Step(
      String step, SagaStatus.StepState state, Optional<String> result, Optional<String> base64) {
    static Step of(SagaStatus.Step step) {
      JsonBytes result = JsonBytes.of(step.output());
      return new Step(step.name(), step.state(), result.value(), result.base64());
    }
  }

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
  public record SagaList(List<Saga> sagas, Counts counts) {
    static SagaList of(List<SagaStatus> sagas, Map<SagaState, Integer> counts) {
      return new SagaList(sagas.stream().map(Saga::of).toList(), Counts.of(counts));
    }
  }

  /** The response of {@code GET /v1/sagas}. */
  public record NameList(List<String> names) {}
}
