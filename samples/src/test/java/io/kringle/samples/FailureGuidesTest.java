package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.NonRetryableException;
import io.kringle.RetryAfterException;
import io.kringle.RetryPolicy;
import io.kringle.ServiceException;
import io.kringle.TaskOptions;
import io.kringle.samples.MailQueue.Mail;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the guides' examples of retries, heartbeats and expected errors. */
@Tag("integration")
class FailureGuidesTest {
  private static Kringle node;

  record Order(int loaves) {}

  record Shortage(int available) {}

  record Export(int pages) {}

  @BeforeAll
  static void start() {
    node = Kringle.builder().startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static int send(Mail mail) {
    return mail.to().equals("ann") ? 429 : 404;
  }

  @Test
  void aHandlerOverridesTheRetryPolicy() {
    KringleQueue<Mail> mails = node.tasks().queue("mail", Mail.class);
    mails.retryPolicy(RetryPolicy.exponential(Duration.ofSeconds(5), Duration.ofHours(1))).await();
    RetryPolicy quick = RetryPolicy.fixed(Duration.ofMillis(200));
    mails.enqueue(new Mail("ann"), TaskOptions.DEFAULT.retryPolicy(quick).maxAttempts(3)).await();
    mails.enqueue(new Mail("nobody")).await();
    mails.work(mail -> {
      int status = send(mail);
      if (status == 404) {
        throw new NonRetryableException("no such mailbox: " + mail.to());
      } else if (status == 429) {
        throw new RetryAfterException("the quota is used up", Duration.ofHours(1));
      }
    });
    Await.await()
        .until(() -> mails.status().await(), queue -> queue.dead() == 1 && queue.waiting() == 1);
  }

  @Test
  void aLongTaskSendsHeartbeats() {
    List<Integer> written = new CopyOnWriteArrayList<>();
    KringleQueue<Export> exports = node.tasks().queue("exports", Export.class);
    exports.work(
        (export, task) -> {
          for (int page = 0; page < export.pages() && task.heartbeat(); page++) {
            written.add(page);
          }
        },
        4);
    exports.enqueue(new Export(500), TaskOptions.DEFAULT.timeout("30s")).await();
    Await.await().until(() -> written.size() == 500);
  }

  @Test
  void aCallerCatchesAnExpectedError() {
    List<Integer> offers = new ArrayList<>();
    int available = 2;
    KringleService<Order, String> stock =
        node.services().service("stock", Order.class, String.class);
    stock.handle(order -> {
      if (order.loaves() > available) {
        throw new ServiceException("out-of-stock", new Shortage(available));
      }
      return "reserved";
    });
    try {
      stock.call("rye", new Order(3), CallOptions.timeout("1m")).await();
    } catch (ServiceException error) {
      if (error.code().equals("out-of-stock")) {
        offers.add(error.body(Shortage.class).available());
      }
    }
    assertThat(offers).containsExactly(2);
  }
}
