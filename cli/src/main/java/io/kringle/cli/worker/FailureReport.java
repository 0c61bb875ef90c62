package io.kringle.cli.worker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.DurationText;
import io.kringle.ServiceException;

/**
 * The request by which a worker reports a failed command to its node. Two exit codes of sysexits(3)
 * have a meaning of their own.
 *
 * @param query the query string, with its question mark
 */
// Justification: the record is never compared.
@SuppressWarnings("ArrayRecordComponent")
record FailureReport(String query, byte[] body) {

  /** The query of an ordinary failure. */
  static final String FAILED = "?failed";

  /** {@code EX_DATAERR}: the input is at fault, so running the command again will not help. */
  private static final int DATA_ERROR = 65;

  /** {@code EX_TEMPFAIL}: the command should be run again later. */
  private static final int TEMPORARY_FAILURE = 75;

  static FailureReport of(CommandWorker.Kind kind, CommandRun.FailedException failed) {
    // ISO 8859-1 maps each byte to a character, so a binary body survives.
    String output = failed.output.map(bytes -> new String(bytes, ISO_8859_1)).orElse("");
    String reason = failed.reason();
    if (kind == CommandWorker.Kind.CALLS && failed.exitCode == DATA_ERROR) {
      String[] parts = output.split("\r?\n", 2);
      if (ServiceException.isCode(parts[0])) {
        return new FailureReport(
            "?error=" + parts[0], parts.length == 1 ? new byte[0] : parts[1].getBytes(ISO_8859_1));
      }
      reason = "the first line of output is not an error code; " + reason;
    }
    String retry = kind == CommandWorker.Kind.TASKS ? retry(failed.exitCode, output.strip()) : "";
    return new FailureReport(FAILED + retry, reason.getBytes(UTF_8));
  }

  private static String retry(int exitCode, String output) {
    String lastLine = output.substring(output.lastIndexOf('\n') + 1);
    if (exitCode == TEMPORARY_FAILURE && DurationText.parse(lastLine).isPresent()) {
      return "&retry-after=" + lastLine;
    }
    return exitCode == DATA_ERROR ? "&no-retry" : "";
  }

  /** Returns whether this reports an expected error of a service, which is no fault. */
  boolean isExpected() {
    return !query.startsWith(FAILED);
  }
}
