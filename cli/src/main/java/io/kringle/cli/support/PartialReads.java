package io.kringle.cli.support;

import io.kringle.IdRange;
import java.util.Collection;
import java.util.stream.Collectors;

/** Words the warnings and errors of the commands that can skip unavailable key ranges. */
public final class PartialReads {
  private PartialReads() {}

  /** Returns, for example, {@code it lacks the key range 5f3a09c1..8c21e7d0}. */
  public static String describe(Collection<IdRange> missing) {
    return "it lacks the key range"
        + (missing.size() == 1 ? " " : "s ")
        + missing.stream().map(IdRange::brief).collect(Collectors.joining(", "));
  }

  /** Names the option in a failure that a range without a leader has caused. */
  public static CommandFailure withHint(CommandFailure failure) {
    return String.valueOf(failure.getMessage()).contains("no leader")
        ? new CommandFailure(
            failure.exit(),
            failure.getMessage()
                + "; see 'kringle arc list', or add --partial to skip what is unavailable")
        : failure;
  }
}
