package synod.feature.mirror;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.client.internal.text.TypedText;
import synod.feature.mirror.apache.ApacheSources;
import synod.feature.mirror.apache.CopiedZnodes;
import synod.kernel.Bytes;
import synod.server.loop.MirrorInputs;
import synod.server.net.Sockets;
import synod.server.peers.AllAddresses;
import synod.server.process.Background;
import synod.server.process.SpareMemory;
import synod.server.security.Tls;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;

/** Opens links to sources. It has a thread for their sockets, and one for name lookups and login files. */
final class SourceDialer implements AutoCloseable {
    private static final Pattern LOGIN = Pattern.compile("[a-z0-9]+:\\P{Cntrl}+");
    private static final int MAX_LOGIN_BYTES = 4_096;

    private final Sockets sockets;
    private final Background lookups = new Background("synod-mirror-lookups");
    private final ApacheSources apache;
    private final Path logins;
    private final @Nullable Tls tls;
    private volatile boolean sourceSendsLockFiles;

    /** @param tls the stores for sources with TLS; null if this server has none */
    SourceDialer(Sockets.Kind transport, Path logins, @Nullable Tls tls, SpareMemory spare) {
        this.apache = new ApacheSources(spare);
        this.sockets = Sockets.open(transport, "synod-mirror-links");
        this.logins = logins;
        this.tls = tls;
    }

    /** Implements {@link MirrorPort#dial}. */
    MirrorLink dial(MirrorConfig config, String address, MirrorInputs inputs, MirrorLink task) {
        LinkRelay link = new LinkRelay(sockets.loop());
        MirrorLink receiver = LinkRelay.to(call -> inputs.take(replica -> call.run()), task);
        // If the queue is full, the task gets no answer and dials again.
        lookups.execute(() -> {
            try {
                String login = login(config);
                if (config.isApache()) {
                    sockets.loop().execute(() -> {
                        if (!link.isClosed()) {
                            link.connect(apache.dial(config, address, login, copiedZnodes(inputs), receiver));
                        }
                    });
                } else {
                    SourceAddress source = SourceAddress.parse(address);
                    BiConsumer<Channel, HttpHeaders> opened = (channel, headers) -> {
                        if (config.filter().isWhole()) {
                            sourceSendsLockFiles = headers.contains(MirrorRoutes.SENDS_LOCK_FILES);
                        }
                        link.connect(new LinkChannel(channel, inputs, task, MirrorMessage.MAX_BYTES));
                    };
                    String token = Objects.requireNonNull(login);
                    connect(source, () -> new SourceHandshake(source, token, opened, receiver), receiver);
                }
            } catch (IOException | IllegalArgumentException e) {
                receiver.send(MirrorMessage.refusal(MirrorMessage.Reason.DENIED, String.valueOf(e.getMessage())));
            }
        });
        return link;
    }

    boolean sourceSendsLockFiles() {
        return sourceSendsLockFiles;
    }

    /** Returns the content of the mirror's login file; null if a mirror of Apache ZooKeeper has none. */
    private @Nullable String login(MirrorConfig config) throws IOException {
        boolean isNamed = !config.credentials().isEmpty();
        Path file = logins.resolve(isNamed ? config.credentials() : config.name());
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = TypedText.read(file.toString(), in, MAX_LOGIN_BYTES).strip();
        } catch (NoSuchFileException e) {
            if (config.isApache() && !isNamed) {
                return null;
            }
            throw new IOException(
                    "the login file " + file + " is missing. On each server of the mirror, it must have "
                            + (config.isApache()
                                    ? "a line digest:user:password"
                                    : "the output of synod token issue NAME --role mirror at the source"),
                    e);
        } catch (IOException e) {
            throw new IOException("cannot read the login file: " + e, e);
        }
        if (!LOGIN.matcher(text).matches()) {
            throw new IOException(
                    file + " must have one line, as synod token issue prints it, or digest:user:password");
        }
        return text;
    }

    /** @param handshakes returns a handler for each address of the name */
    private void connect(SourceAddress source, Supplier<SourceHandshake> handshakes, MirrorLink receiver)
            throws IOException {
        if (source.isSecure() && tls == null) {
            throw new IOException(
                    "a source with https:// needs the stores ssl.quorum.* on this server, and sslQuorum, admin.forceHttps or admin.portUnification");
        }
        Bootstrap bootstrap = new Bootstrap()
                .group(sockets.loop())
                .channel(sockets.stream())
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        if (source.isSecure() && tls != null) {
                            channel.pipeline()
                                    .addLast(tls.dial(
                                            channel.alloc(),
                                            source.port().host(),
                                            source.port().port()));
                        }
                        handshakes.get().addTo(channel);
                    }
                });
        AllAddresses.connect(bootstrap, AllAddresses.of(source.port()), failure -> {
            if (failure != null) {
                receiver.close(Tls.reason(failure));
            }
        });
    }

    /** Reads the tree on the event loop. Before the first complete copy, its znodes are not from the source. */
    private static CopiedZnodes copiedZnodes(MirrorInputs inputs) {
        return (after, limit) -> {
            CompletableFuture<List<ZnodeRow>> result = new CompletableFuture<>();
            inputs.take(replica -> {
                MirrorState mirror = replica.mirrors().state().whole();
                TreeRows tree = replica.tree().rows();
                List<ZnodeRow> rows = new ArrayList<>();
                Bytes path = mirror == null || mirror.applied().isNone() ? null : tree.next(after, true);
                for (; path != null && rows.size() < limit; path = tree.next(path, true)) {
                    rows.add(Objects.requireNonNull(tree.find(path)).with(ZnodeRow.Kind.PUT, path, null));
                }
                result.complete(rows);
            });
            return result;
        };
    }

    /** Closes all links. Not for an event loop. */
    @Override
    public void close() {
        lookups.close();
        apache.close();
        sockets.close();
    }
}
