package io.kringle.replication.requests;

import io.kringle.common.Result;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Asks for the leaders of ids, with one request for all operations that have the same question. A
 * change of leader affects all operations on its arc at once. With a lookup for each, the new
 * leader would answer them too late, and then their retries, instead of serving.
 *
 * <p>Invariant: each operation in {@code waiting} has a request in flight. That request has the
 * timeouts of its first operation, so it ends by that operation's deadline.
 */
final class LeaderLookups {
  private final Routing routing;
  private final LeaderCache cache;
  private final Map<Question, List<Consumer<Result<Message>>>> waiting = new HashMap<>();

  private record Question(Arc arc, Optional<Id> asked, Optional<Id> unreachable) {}

  LeaderLookups(Routing routing, LeaderCache cache) {
    this.routing = routing;
    this.cache = cache;
  }

  /**
   * Asks a peer, or without one the owner of the id. After a split, the response may describe the
   * arc of another id.
   */
  void ask(
      Id id,
      Optional<Peer> peer,
      Optional<Id> unreachable,
      AskOptions options,
      Consumer<Result<Message>> done) {
    Optional<Question> shared =
        cache.lastArcOf(id).map(arc -> new Question(arc, peer.map(Peer::id), unreachable));
    Consumer<Result<Message>> onResult = done;
    if (shared.isPresent()) {
      Question question = shared.get();
      List<Consumer<Result<Message>>> all =
          waiting.computeIfAbsent(question, none -> new ArrayList<>());
      all.add(done);
      if (all.size() > 1) {
        return;
      }
      onResult =
          result -> {
            waiting.remove(question);
            all.forEach(each -> each.accept(result));
          };
    }
    ClientMessage query = new ClientMessage.Locate(id, unreachable);
    if (peer.isPresent()) {
      routing.ask(peer.get(), query, options, onResult);
    } else {
      routing.ask(id, query, options, onResult);
    }
  }
}
