package io.kringle.samples.shop;

import io.kringle.Kringle;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;

/** Sends the sample shop's nightly report from only one of the application instances. */
@Service
class Reports {
  private final Kringle node;

  Reports(Kringle node) {
    this.node = node;
  }

  @Scheduled(cron = "0 0 2 * * *")
  @SchedulerLock(name = "nightly-report", lockAtLeastFor = "10m")
  public void send() {
    node.store().increment("reports-sent", 1).await();
  }
}
