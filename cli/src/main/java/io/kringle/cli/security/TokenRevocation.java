package io.kringle.cli.security;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.TokenJson;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.util.ArrayList;
import java.util.List;

/** Revokes a token, and lists the tokens and schedules that it has created. */
record TokenRevocation(ClientOptions node, String id, boolean keepsCreated) {
  void run() {
    NodeClient client = node.client();
    List<TokenJson.Description> created = new ArrayList<>();
    tryListing(
        "token list",
        () ->
            new Pager<>(
                    () -> client.get(AdminPaths.TOKENS), TokenJson.Page.class, TokenJson.Page::next)
                .forEach(page ->
                    page.tokens().stream()
                        .filter(it -> it.creators().contains(id))
                        .forEach(created::add)));

    client.delete(AdminPaths.TOKEN, id).flag("keep-created", keepsCreated).send();

    List<String> ended = new ArrayList<>(List.of(id));
    for (TokenJson.Description token : created) {
      node.print(
          token, (keepsCreated ? "kept token " : "revoked token ") + TokenCommand.format(token));
      if (!keepsCreated) {
        ended.add(token.id());
      }
    }
    tryListing("schedule list", () -> printSchedules(client, ended));
  }

  private void printSchedules(NodeClient client, List<String> tokens) {
    for (TaskJson.QueueSchedule schedule :
        client.get(TaskPaths.ALL_SCHEDULES).read(TaskJson.ScheduleList.class).schedules()) {
      String label = schedule.status().token().orElse("");
      if (tokens.stream().anyMatch(token -> label.endsWith("(" + token + ")"))) {
        node.print(
            schedule,
            TerminalEscapes.text(
                "kept schedule %s of queue %s, from the token %s"
                    .formatted(schedule.status().name(), schedule.queue(), label)));
      }
    }
  }

  /** A revocation is urgent, and may end the caller's own token, so no listing may hold it up. */
  private static void tryListing(String command, Runnable listing) {
    try {
      listing.run();
    } catch (CommandFailure failure) {
      Terminal.note(
          "note: cannot list all that the token has created (%s); see 'kringle %s'"
              .formatted(failure.getMessage(), command));
    }
  }
}
