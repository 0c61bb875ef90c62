package io.kringle.http.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BroadcastReach;
import io.kringle.EnqueuedTask;
import io.kringle.KeyPage;
import io.kringle.LeaveProgress;
import io.kringle.PoolStatus;
import io.kringle.PublishResult;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.Retention;
import java.io.IOException;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** A client reads what the gateway writes, under the documented field names. */
final class HttpJsonTest {
  private static void assertRoundTrip(String json, Class<?> type) throws IOException {
    byte[] bytes = json.replace('\'', '"').getBytes(UTF_8);
    assertThat(HttpJson.MAPPER.readTree(HttpJson.write(HttpJson.read(bytes, type))))
        .isEqualTo(HttpJson.MAPPER.readTree(bytes));
  }

  @Test
  void recordsOfTheJavaApiAreBoundDirectly() throws IOException {
    assertRoundTrip(
        "{'queue':'q','partitions':1,'waiting':2,'running':3,'dead':4,'nodes':5,'oldestMillis':6,"
            + "'paused':true,'reason':'','limits':{'running':7,'rate':'"
            + QueueLimits.Rate.parse("5/1s")
            + "'}}",
        QueueStatus.class);
    assertRoundTrip("{'id':'a','new':true}", EnqueuedTask.class);
    assertRoundTrip(
        "{'items':10,'bytes':1048576,'ageMillis':60000,'backlogBytes':4096,'whenFull':'drop-oldest'}",
        Retention.class);
    assertRoundTrip("{'sequence':1,'subscribers':2}", PublishResult.class);
    assertRoundTrip("{'nodes':1,'exact':true,'depth':2}", BroadcastReach.class);
    for (LeaveProgress.State state : LeaveProgress.State.values()) {
      String name = state.name().toLowerCase(Locale.ROOT).replace('_', '-');
      assertRoundTrip(
          "{'state':'"
              + name
              + "','initialArcs':3,'arcs':2,'leading':1,'obstacles':[],'detail':''}",
          LeaveProgress.class);
    }
  }

  @Test
  void absentFieldsAreOmitted() throws IOException {
    assertRoundTrip("{'resource':'a','removed':false}", PoolStatus.Member.class);
    assertRoundTrip("{'keys':['a']}", KeyPage.class);
  }
}
