package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Versions, tokens, offsets and ids may be any 64-bit number; only their feature limits them. */
@Tag("integration")
final class LargeNumbersHttpTest extends GatewayFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PUT    | /v1/kv/k                                     | If-Match: "#"    | 412
          DELETE | /v1/kv/k                                     | If-Match: "#"    | 412
          PUT    | /v1/fences/f                                 | Kringle-Fence: # | 204
          POST   | /v1/leases/l/#/renew                         |                  | 409
          POST   | /v1/leases/l/#/revoke                        |                  | 409
          DELETE | /v1/leases/l/#                               |                  | 409
          DELETE | /v1/entity-messages/t/k?id=#                 |                  | 404
          POST   | /v1/work/s/#/heartbeat                       |                  | 404
          PUT    | /v1/caches/c/k?max-bytes=#                   |                  | 204
          GET    | /v1/topics/t/groups/g/dead-letters?after=#   |                  | 200
          POST   | /v1/topics/t/groups/g/dead-letters?message=# |                  | 404
          PUT    | /v1/topics/t/retention?bytes=#               |                  | 200
          GET    | /v1/topics/t?from=#                          |                  | 400
          GET    | /v1/topics/t                                 | Last-Event-ID: # | 400
          """)
  void theLargestNumberReachesItsFeature(String method, String path, String header, int status) {
    String max = String.valueOf(Long.MAX_VALUE);
    HttpRequest.Builder request =
        at(path.replace("#", max)).method(method, BodyPublishers.noBody());
    if (header != null) {
      request.headers(header.replace("#", max).split(": ", -1));
    }

    HttpResponse<String> response = send(request);

    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(response.body()).doesNotContain("must be an integer");
  }
}
