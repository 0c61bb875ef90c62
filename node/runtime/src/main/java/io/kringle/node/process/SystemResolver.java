package io.kringle.node.process;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.HostResolver;
import io.kringle.transport.dns.NameLookups;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Resolves host names for a real node with the system's DNS; {@code steps} runs the answers. */
record SystemResolver(Executor steps) implements HostResolver {

  @Override
  public boolean isName(Endpoint endpoint) {
    return endpoint.isName();
  }

  @Override
  public void resolve(Endpoint name, Consumer<Result<List<Endpoint>>> done) {
    var _ =
        NameLookups.SYSTEM
            .lookUp(name.host())
            .thenAccept(answer ->
                steps.execute(() -> done.accept(answer.map(all -> at(all, name.port())))));
  }

  private static List<Endpoint> at(List<InetAddress> addresses, int port) {
    return addresses.stream()
        .map(address -> new Endpoint(address.getHostAddress(), port))
        .distinct()
        .limit(MAX_ADDRESSES)
        .toList();
  }
}
