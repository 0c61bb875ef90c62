package io.kringle.samples;

import io.kringle.ArcChange;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleRing;
import io.kringle.KringleService;
import io.kringle.RingMember;
import io.kringle.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A sample that keeps the high score of each game in the memory of the node that owns the game's
 * name. A node hands scores over when it loses their keys, and loads them from the store when it
 * gains keys.
 *
 * <p>Scores are saved every ten seconds, so a node that crashes or stops loses its most recent
 * ones. Two copies of a score merge to their maximum. A handover can therefore be repeated, and the
 * two owners that a game has during a partition agree again afterwards.
 */
public final class HighScores {

  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofSeconds(5));

  /** The points that a player scored in a game. */
  public record Score(String game, int points) {}

  private final Kringle node;
  private final KringleRing ring;
  private final KringleService<Score, Integer> service;
  private final KringleMap<Integer> saved;
  private final Map<String, Integer> best = new ConcurrentSkipListMap<>();
  private final Set<String> unsaved = new ConcurrentSkipListSet<>();

  /** Registers the service on a node, preferably in {@code beforeJoin}. */
  public HighScores(Kringle node) {
    this.node = node;
    ring = node.ring();
    saved = node.store().map("high-scores", Integer.class);
    service = node.services().service("high-scores", Score.class, Integer.class);
    service.handle(this::record);
    ring.listen(change -> {
      if (change.gained().isEmpty()) {
        handOver();
      } else {
        load(change);
      }
    });
    node.clock().after(SAVE_INTERVAL, this::maintain);
  }

  /**
   * Submits a score, and returns the game's high score. Just after the game has moved to another
   * node, the result may lack the earlier scores.
   */
  public KringleFuture<Integer> submit(String game, int points) {
    return service.call(game, new Score(game, points), OPTIONS);
  }

  /** Returns the high scores that this node holds. */
  public Map<String, Integer> local() {
    return Map.copyOf(best);
  }

  private int record(Score score) {
    int high = best.merge(score.game(), score.points(), Math::max);
    if (high == score.points()) {
      unsaved.add(score.game());
    }
    return high;
  }

  /** Sends the scores of games that this node no longer owns to their owners. */
  private void handOver() {
    try {
      for (Map.Entry<String, Integer> score : List.copyOf(best.entrySet())) {
        if (!ring.owns(score.getKey())) {
          submit(score.getKey(), score.getValue()).await();
          if (!ring.owns(score.getKey())) {
            best.remove(score.getKey(), score.getValue());
          }
        }
      }
    } catch (KringleException failure) {
      System.err.println("will retry the handover: " + failure.getMessage());
    }
  }

  /** Loads the saved scores of the gained games, whose previous owner may have crashed. */
  private void load(ArcChange change) {
    try {
      saved
          .forEach(entry -> {
            if (change.gains(ring.idOf(entry.key()))) {
              best.merge(entry.key(), entry.value().orElseThrow(), Math::max);
            }
          })
          .await();
    } catch (KringleException failure) {
      node.clock().after(RETRY_DELAY, () -> load(change));
    }
  }

  private void maintain() {
    // Also catches the requests that arrived just before their key was lost.
    handOver();
    for (String game : List.copyOf(unsaved)) {
      unsaved.remove(game);
      Optional.ofNullable(best.get(game)).ifPresent(points -> save(game, points));
    }
    node.clock().after(SAVE_INTERVAL, this::maintain);
  }

  /** Never lowers a saved score, which another owner may have written. */
  private void save(String game, int points) {
    saved
        .update(game, old -> Update.set(Math.max(points, old.orElse(points))))
        .whenComplete((entry, failure) -> {
          if (failure != null) {
            unsaved.add(game);
          }
        });
  }

  /** Submits a score on a ring of two nodes, and lists them. */
  public static void main(String[] arguments) {
    List<HighScores> scores = new CopyOnWriteArrayList<>();
    try (Kringle first =
            Kringle.builder().beforeJoin(node -> scores.add(new HighScores(node))).startAndWait();
        Kringle node =
            Kringle.builder()
                .name("arcade-2")
                .tags("gpu", "team=b")
                .seeds(first.endpoint())
                .beforeJoin(joining -> scores.add(new HighScores(joining)))
                .startAndWait()) {
      scores.get(0).submit("pinball", 900).await();
      System.out.println("high score: " + scores.get(1).submit("pinball", 400).await());

      for (RingMember member : node.members().list().await().members()) {
        System.out.println(member.name() + " " + member.tags() + " " + member.state());
      }
      node.members()
          .listen(change -> System.out.println(change.kind() + " " + change.member().name()));
    }
  }
}
