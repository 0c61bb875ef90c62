package io.kringle.cli.topics;

import io.kringle.cli.support.ArgumentChecks;

/** The forms in which commands name a message of a topic. */
final class Positions {
  static final String FORMS =
      "now, oldest, a sequence number, or a time with its zone, such as 2026-12-24T18:00:00+01:00";

  private Positions() {}

  /** Rejects a malformed position; the node checks the calendar. */
  static void check(String option, String position) {
    ArgumentChecks.matches(
        "now|oldest|[0-9]{1,19}|[0-9-]{10}T[0-9:.]+(Z|[+-][0-9:]+)", option, FORMS, position);
  }
}
