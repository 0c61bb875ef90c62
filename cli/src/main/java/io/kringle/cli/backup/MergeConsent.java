package io.kringle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Terminal;
import io.kringle.http.model.BackupJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

/** Asks the user to confirm that a backup is to be merged into a ring that is in use. */
final class MergeConsent {
  private MergeConsent() {}

  /**
   * Returns if the merge may begin.
   *
   * @param isAccepted whether the operator has passed {@code --accept-data-loss}
   * @throws CommandFailure if the operator declines, or cannot be asked
   */
  static void require(boolean isAccepted) throws IOException {
    System.err.print(LineWrapper.words("kringle: warning: ", 2, BackupJson.MERGE_WARNING));
    if (!isAccepted && !(Terminal.isIn() && Terminal.isErr() && ask())) {
      throw CommandFailure.usage(
          "nothing was merged, because a merge can split transactions and entities: confirm it on"
              + " a terminal, or pass --accept-data-loss");
    }
  }

  private static boolean ask() throws IOException {
    System.err.print("Merge anyway? [y/N] ");
    System.err.flush();
    String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
    return answer != null && answer.strip().matches("(?i)y|yes");
  }
}
