package io.kringle.sim;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Shelves as they are. Subclasses watch or distort what a sound service does with them. */
public class ForwardingCollections implements ItemCollections {
  private final ItemCollections shelves;

  /** Passes everything on to these. */
  protected ForwardingCollections(ItemCollections shelves) {
    this.shelves = shelves;
  }

  @Override
  public void ask(Id shelf, Message question, Duration timeout, Consumer<Result<Message>> done) {
    shelves.ask(shelf, question, timeout, done);
  }

  @Override
  public void askHeld(
      Id shelf, Message question, Duration timeout, Consumer<Result<Message>> done) {
    shelves.askHeld(shelf, question, timeout, done);
  }

  @Override
  public long time(Id shelf) {
    return shelves.time(shelf);
  }

  @Override
  public Optional<Term> term(Id shelf) {
    return shelves.term(shelf);
  }

  @Override
  public Optional<Bytes> item(Id shelf, String key) {
    return shelves.item(shelf, key);
  }

  @Override
  public List<Item> items(Id shelf, String after, int maxBytes) {
    return shelves.items(shelf, after, maxBytes);
  }

  @Override
  public Optional<Failure> change(Id shelf, Change change, Consumer<Boolean> done) {
    return shelves.change(shelf, change, done);
  }

  @Override
  public void register(Kind kind, Handler handler) {
    shelves.register(
        kind,
        new Handler() {
          @Override
          public void asked(Id shelf, Message question, Consumer<Message> answer) {
            pass(handler, shelf, question, answer);
          }

          @Override
          public void changed() {
            handler.changed();
          }

          @Override
          public void found(Id shelf) {
            handler.found(shelf);
          }

          @Override
          public boolean hasDeadline(Arc range) {
            return handler.hasDeadline(range);
          }
        });
  }

  /** Hands a question that has arrived to the handler. */
  protected void pass(Handler handler, Id shelf, Message question, Consumer<Message> answer) {
    handler.asked(shelf, question, answer);
  }
}
