package io.kringle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Names;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;

/**
 * Warns before a merge, and asks. Neither a backup nor the ring records which keys belong together,
 * so every merge of an application's records may split a transaction.
 */
final class MergeConsent {
  private static final String WARNING =
      "A merge sets the selected records back to the backup, one by one, and leaves all others as"
          + " they are. It can split transactions: a transfer may be undone in one account and kept"
          + " in the other. It can split entities: messages between merged and other entities may"
          + " be lost or repeated. Only a restore into an empty ring keeps both whole.";

  private MergeConsent() {}

  /**
   * Returns if the merge may begin.
   *
   * @param isAccepted whether the operator has passed {@code --accept-data-loss}
   * @throws CommandFailure if the operator declines, or cannot be asked
   */
  static void require(String prefix, boolean isAccepted) throws IOException {
    if (prefix.startsWith(Names.INTERNAL)) {
      // Neither transactions nor entities use these keys.
      return;
    }
    System.err.print(LineWrapper.words("kringle: warning: ", 2, WARNING));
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
