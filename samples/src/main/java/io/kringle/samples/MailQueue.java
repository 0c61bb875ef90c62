package io.kringle.samples;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.Schedule;
import io.kringle.TaskOptions;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * A sample that sends mail through a task queue, with deduplication, retries and a nightly report.
 */
public final class MailQueue {
  private final KringleQueue<Mail> mails;

  /** The body of a task. */
  public record Mail(String to) {}

  /**
   * Starts a worker on a node.
   *
   * @param send sends one mail; if it throws, the task is retried later
   */
  public MailQueue(Kringle node, Consumer<Mail> send) {
    mails = node.tasks().queue("mail", Mail.class);
    mails.work(send);
  }

  /** Enqueues a welcome mail with a delay of one second, at most once per customer. */
  public KringleFuture<EnqueuedTask> welcome(String customer) {
    return mails.enqueue(
        new Mail(customer), TaskOptions.in(Duration.ofSeconds(1)).unique("welcome " + customer));
  }

  /** Schedules the nightly report. Any node may call this, any number of times. */
  public void reportEveryNight() {
    mails
        .schedules()
        .put("report", Schedule.cron("0 3 * * *", "Europe/Berlin"), new Mail("boss"))
        .await();
  }

  /** Limits the total load that all nodes put on the mail server. */
  public void limitRate() {
    mails.limit(QueueLimits.NONE.withMaxRunning(4).withRate(100, Duration.ofSeconds(1))).await();
  }

  /** Starts a ring of one node and welcomes a customer. */
  public static void main(String... arguments) throws InterruptedException {
    CountDownLatch sent = new CountDownLatch(1);
    try (Kringle node = Kringle.builder().startAndWait()) {
      MailQueue queue =
          new MailQueue(
              node,
              mail -> {
                System.out.println("to " + mail.to());
                sent.countDown();
              });
      queue.reportEveryNight();
      queue.limitRate();
      queue.welcome("ann");
      queue.welcome("ann");
      sent.await();
    }
  }
}
