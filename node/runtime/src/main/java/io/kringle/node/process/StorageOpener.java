package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import io.kringle.KringleException;
import io.kringle.node.NodeStack;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.StackConfig;
import io.kringle.node.files.DamagedRecords;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.Identity;
import io.kringle.node.files.NodeSecurity;
import io.kringle.node.files.PeersFile;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.Step;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.ring.RingListener;
import io.kringle.ring.identity.Revocation;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.tcp.RingIdSource;
import io.kringle.ring.tcp.TcpConfig;
import io.kringle.ring.tcp.TcpIdentity;
import io.kringle.ring.tcp.TcpTransport;
import io.kringle.ring.tcp.TransportConfig;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.RocksStorage;
import io.kringle.storage.StorageOptions;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens the storage engine of a real node, and decides what happens to damaged records. */
record StorageOpener(NodeConfig config, KryoCodec codec, RememberedPeers remembered) {
/** Opens the storage; {@code steps} runs its callbacks in steps of the node. */
ArcStorage open(Optional<DataDirectory> data, Executor steps) {
NodeConfig.Storage settings = config.storage();
StorageOptions options = new StorageOptions(config.durability(), settings.reserveBytes(), (long) (Runtime.getRuntime().maxMemory() * settings.memoryShare()), settings.rocksdb(), steps);
try { return open(data, options); } catch (IOException unreadable) { throw ApiFailures.cannotStart(String.valueOf(unreadable.getMessage()), unreadable); }
}

private ArcStorage open(Optional<DataDirectory> data, StorageOptions options) throws IOException {
try { return config.storageProvider().open(data.map(config.remembersRecords() ? DataDirectory::records : DataDirectory::scratch), options); }
catch (DamagedStorageException damage) { return damaged(data.orElseThrow()).open(damage, options); }
}

DamagedRecords damaged(DataDirectory directory) { return new DamagedRecords(config, codec, directory, !remembered.snapshot().isEmpty()); }
}
