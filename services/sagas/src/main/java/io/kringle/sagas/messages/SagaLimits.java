package io.kringle.sagas.messages;

import io.kringle.KringleSagas;
import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.replication.messages.stored.FieldRanges;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the names and sizes in the messages of sagas, and in calls of their API. */
public final class SagaLimits {
  /** Keeps a page of sagas within one message. */
  private static final int MAX_REASON_LENGTH = 512;

  static final int MAX_STEP_LENGTH = 64;

  private static final Pattern STEP = Pattern.compile("[A-Za-z0-9._-]{1," + MAX_STEP_LENGTH + "}");

  private SagaLimits() {}

  /** Checks a saga's name or id; {@code what} says which. */
  public static void checkName(String what, String text) {
    Optional<String> violation =
        FieldRanges.bytes(text) > KringleSagas.MAX_NAME_BYTES
            ? Optional.of("has more than " + KringleSagas.MAX_NAME_BYTES + " bytes of UTF-8")
            : Names.validate(text);
    if (violation.isPresent()) {
      throw new IllegalArgumentException("the " + what + " of a saga " + violation.get());
    }
  }

  static void checkStepName(String name) {
    if (!STEP.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name of a step must be 1 to 64 letters, digits, dots, dashes and underscores, was "
              + Names.abbreviate(name));
    }
  }

  /** Checks the steps of a saga, and returns a copy. */
  public static List<PlannedStep> checkPlan(List<PlannedStep> plan) {
    Ranges.atMost("the number of steps", KringleSagas.MAX_STEPS, plan.size());
    Set<String> names = new HashSet<>();
    for (PlannedStep step : plan) {
      if (!names.add(step.name())) {
        throw new IllegalArgumentException("the saga has two steps named '" + step.name() + "'");
      }
    }
    return List.copyOf(plan);
  }

  static String truncate(String reason) {
    return reason.substring(0, Math.min(MAX_REASON_LENGTH, reason.length()));
  }
}
