package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage.Begin;
import io.kringle.calls.messages.IdempotencyMessage.Complete;
import io.kringle.calls.messages.IdempotencyMessage.Response;
import io.kringle.calls.messages.IdempotencyMessage.Verdict;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;
import java.time.Duration;

final class IdempotencyContractTest extends ServiceContract<Verdict> {
  private static final long KEEP_MILLIS = Duration.ofHours(1).toMillis();

  @Override
  protected Id collection() {
    return IdempotencyStore.KIND.collection("photo");
  }

  @Override
  protected LeaderRequest<Verdict> command(Peer sender) {
    return new Begin("resize", 1, false, KEEP_MILLIS, RequestKey.UNCHECKED);
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, Verdict granted) {
    Response response = new Response(true, Bytes.utf8("done"), Failure.Kind.REFUSED, "", "");
    return new Complete("resize", 1, response, KEEP_MILLIS, false);
  }
}
