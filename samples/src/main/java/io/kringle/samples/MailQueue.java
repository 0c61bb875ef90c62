package io.kringle.samples;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.Schedule;
import io.kringle.TaskOptions;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * Sends mails: each once, though it may be written twice, and again if that fails. Every night a
 * report is sent as well.
 */
public final class MailQueue {
  private final KringleQueue<Mail> mails;

  /** A task. */
  public record Mail(String to) {}

  /**
   * Sends mails at a node.
   *
   * @param send sends one; if it throws, the mail is sent again later
   */
  public MailQueue(Kringle node, Consumer<Mail> send) {
    mails = node.tasks().queue("mail", Mail.class);
    mails.work(send);
  }

  /** Has a new customer welcomed in a second, once. */
  public CompletionStage<EnqueuedTask> welcome(String customer) {
    return mails.enqueue(new Mail(customer), TaskOptions.in("1s").unique("welcome " + customer));
  }

  /** Has a report sent every night. It may be said by any node, and again. */
  public void reportEveryNight() {
    mails.schedules().put("report", Schedule.cron("0 3 * * *", "Europe/Berlin"), new Mail("boss"));
  }

  /** Goes easy on the mail server, however many nodes send mails. */
  public void goEasy() {
    mails.limit(QueueLimits.NONE.withMaxRunning(4).withRate(100, Duration.ofSeconds(1)));
  }

  /** Starts a ring of one node, and welcomes a customer. */
  public static void main(String... none) throws InterruptedException {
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
      queue.goEasy();
      queue.welcome("ann");
      queue.welcome("ann");
      sent.await();
    }
  }
}
