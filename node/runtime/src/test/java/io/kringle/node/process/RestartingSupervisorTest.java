package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.observe.OperationTimers;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.storage.StorageFailedException;
import io.kringle.testkit.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What happens to calls when a node changes from one instance to the next. The instances are fakes.
 */
@Tag("long")
final class RestartingSupervisorTest {
  /** A stack that has only its default methods. */
  private static final ProtocolStack STACK =
      (ProtocolStack)
          Proxy.newProxyInstance(
              ProtocolStack.class.getClassLoader(),
              new Class<?>[] {ProtocolStack.class},
              InvocationHandler::invokeDefault);

  private static final Id RING = Id.ofKey("ring");

  private final CallQueue calls =
      new CallQueue(
          16,
          Runnable::run,
          Completer.DIRECT,
          () -> {},
          System::nanoTime,
          new OperationTimers(new SimpleMeterRegistry(), List.of(), () -> 0));
  private CompletableFuture<Void> ringAbandoned = new CompletableFuture<>();
  private Runnable closing = () -> {};
  private Runnable forgetting = () -> {};
  private Consumer<Throwable> stepFailed = thrown -> {};
  private BooleanSupplier standsBy = () -> false;

  /** Takes every step at once. */
  private final class Instance implements NodeInstance {
    private final CompletionStage<Id> entered;

    private final CompletableFuture<Void> givenUp = ringAbandoned;

    Instance(CompletionStage<Id> entered) {
      this.entered = entered;
    }

    @Override
    public Peer self() {
      return new Peer(Id.ofKey("node"), new Endpoint("node", 1), 1);
    }

    @Override
    public Mailbox mailbox() {
      return step -> step.run(STACK);
    }

    @Override
    public CompletionStage<Id> enter() {
      return entered;
    }

    @Override
    public CompletionStage<Ending> ending() {
      return givenUp.thenApply(any -> new Ending(Cause.RING_ABANDONED, ""));
    }

    @Override
    public void close() {
      closing.run();
    }
  }

  private final class Instances implements NodeInstance.Factory {
    private final Supplier<Instance> next;

    Instances(Supplier<Instance> next) {
      this.next = next;
    }

    @Override
    public NodeInstance begin(Consumer<Throwable> broken) {
      stepFailed = broken;
      return next.get();
    }

    @Override
    public boolean fallBack(KringleException failure) {
      return false;
    }

    @Override
    public void forgetRing() {
      forgetting.run();
    }

    @Override
    public boolean standsBy() {
      return standsBy.getAsBoolean();
    }

    @Override
    public void leftForGood() {
      throw new AssertionError("not asked for");
    }
  }

  private RestartingSupervisor supervisor(Supplier<Instance> instances, Runnable restarted) {
    return new RestartingSupervisor(
        new NodeBuilder().read().config(),
        new Instances(instances),
        calls,
        mailbox -> {},
        restarted);
  }

  /** Three nodes that start together: the second gives its ring up while the third enters it. */
  @Test
  void restartsAgainWhenRingBeingJoinedIsAbandoned() {
    CompletionStage<Id> entered = CompletableFuture.completedFuture(RING);
    Deque<CompletionStage<Id>> rings =
        new ArrayDeque<>(
            List.of(
                entered,
                CompletableFuture.failedFuture(ApiFailures.cannotStart("ring id mismatch")),
                entered));
    CompletableFuture<Void> restarted = new CompletableFuture<>();
    RestartingSupervisor supervisor =
        supervisor(() -> new Instance(rings.remove()), () -> restarted.complete(null));
    Await.join(supervisor.start());

    CompletableFuture<Void> first = ringAbandoned;
    ringAbandoned = new CompletableFuture<>();
    first.complete(null);

    Await.join(restarted);
    assertThat(rings).isEmpty();
    assertThat(supervisor.ended().toCompletableFuture()).isNotDone();
  }

  @Test
  void theFailureOfAClosedInstanceDoesNotRestartItsSuccessor() {
    AtomicInteger begun = new AtomicInteger();
    RestartingSupervisor supervisor =
        supervisor(
            () -> {
              begun.incrementAndGet();
              return new Instance(CompletableFuture.completedFuture(RING));
            },
            () -> {});
    Await.join(supervisor.start());
    Consumer<Throwable> ofFirst = stepFailed;
    Await.join(supervisor.restart(() -> {}));

    ofFirst.accept(new IllegalStateException("the storage is closed"));

    AtomicBoolean wasCurrent = new AtomicBoolean();
    Await.join(supervisor.restart(() -> wasCurrent.set(begun.get() == 2)));
    assertThat(wasCurrent).isTrue();
  }

  @Test
  void nodeThatCannotRestartStopsAndFailsItsCalls() {
    forgetting =
        () -> {
          throw ApiFailures.cannotStart("no space left on the device");
        };
    RestartingSupervisor supervisor =
        supervisor(() -> new Instance(CompletableFuture.completedFuture(RING)), () -> {});
    Await.join(supervisor.start());
    CompletionStage<String> asked = calls.ask((stack, done) -> {});

    ringAbandoned.complete(null);

    assertThatThrownBy(() -> Await.join(supervisor.ended())).hasMessageContaining("no space left");
    assertThatThrownBy(() -> Await.join(asked)).hasCauseInstanceOf(KringleException.class);
    assertThatThrownBy(() -> Await.join(calls.read(stack -> "read")))
        .hasMessageContaining("closed");
  }

  private static IOException storageError(String message) {
    return new StorageFailedException(message, new IOException(message));
  }

  private Instance openUnless(boolean isFailing, String error) {
    if (isFailing) {
      throw ApiFailures.cannotStart(error, storageError(error));
    }
    return new Instance(CompletableFuture.completedFuture(RING));
  }

  @Test
  void aNodeWhoseStorageDoesNotOpenSaysWhyAndRestartsWhenItDoes() {
    AtomicBoolean isFailing = new AtomicBoolean();
    CompletableFuture<Void> restarted = new CompletableFuture<>();
    RestartingSupervisor supervisor =
        supervisor(() -> openUnless(isFailing.get(), "read-only"), () -> restarted.complete(null));
    Await.join(supervisor.start());

    isFailing.set(true);
    stepFailed.accept(new UncheckedIOException(storageError("I/O error")));
    Await.await().until(() -> supervisor.outage().equals(Optional.of("read-only")));
    assertThatThrownBy(() -> Await.join(calls.read(stack -> "read")))
        .hasMessageContaining("the storage of this node has failed: read-only");

    isFailing.set(false);
    Await.join(restarted);
    assertThat(supervisor.outage()).isEmpty();
    assertThat(Await.join(calls.<String>read(stack -> "read"))).isEqualTo("read");
  }

  @Test
  void aNodeThatWaitsForItsStorageCanBeStopped() {
    AtomicBoolean isFailing = new AtomicBoolean();
    RestartingSupervisor supervisor =
        supervisor(() -> openUnless(isFailing.getAndSet(true), "I/O error"), () -> {});
    Await.join(supervisor.start());
    stepFailed.accept(new UncheckedIOException(storageError("I/O error")));

    assertThat(Await.join(supervisor.prepareStop()).isOk()).isTrue();
    Await.join(supervisor.stop());
  }

  @Test
  void theFirstStartWaitsForSpaceButForNoOtherStorageError() {
    AtomicBoolean isFull = new AtomicBoolean(true);
    RestartingSupervisor full =
        supervisor(() -> openUnless(isFull.getAndSet(false), "No space left on device"), () -> {});
    RestartingSupervisor denied = supervisor(() -> openUnless(true, "Permission denied"), () -> {});

    Await.join(full.start());
    assertThatThrownBy(() -> Await.join(denied.start())).hasMessageContaining("Permission denied");
  }

  @Test
  void nodeThatLeftStopsEvenIfClosingFilesFails() {
    RestartingSupervisor supervisor =
        supervisor(() -> new Instance(CompletableFuture.completedFuture(RING)), () -> {});
    Await.join(supervisor.start());
    closing =
        () -> {
          throw new IllegalStateException("the disk is gone");
        };

    assertThatThrownBy(() -> Await.join(supervisor.endLeft()))
        .hasCauseInstanceOf(KringleException.class)
        .hasMessageContaining("the disk is gone");
  }

  @Test
  void aCallThatComesWhileTheNodeClosesIsRefused() {
    calls.connect(step -> step.run(null));
    calls.close();

    CompletionStage<String> asked = calls.ask((stack, done) -> {});

    assertThat(asked.toCompletableFuture()).isCompletedExceptionally();
  }

  @Test
  void aNodeThatStandsByEntersNoRingUntilItsStartIsCancelled() {
    RestartingSupervisor supervisor =
        supervisor(() -> new Instance(CompletableFuture.completedFuture(RING)), () -> {});
    standsBy =
        () -> {
          supervisor.cancelStart();
          return true;
        };

    assertThatThrownBy(() -> Await.join(supervisor.start()))
        .hasMessageContaining("stopped waiting");
  }
}
