package synod.server.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.resolver.NoopAddressResolverGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;

/** Connects to a server at any address of its name. After a move, a name can still have the old address too. */
// Ignore the future: its listener handles the result.
@SuppressWarnings("FutureReturnValueIgnored")
public final class AllAddresses {
    /** The time for an address if there are more to try. The last one has the timeout of the caller. */
    private static final int NEXT_ADDRESS_MILLIS = 500;

    private AllAddresses() {}

    /** Looks up a name, which can block. Returns no address if the name is unknown. */
    public static List<InetSocketAddress> of(HostPort named) {
        try {
            return inOrder(List.of(InetAddress.getAllByName(named.host())), named.port());
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /**
     * Returns the addresses of a name in the order of the attempts. The preferred IP version comes first. Otherwise the order is random,
     * because another server may accept connections at an old address.
     */
    static List<InetSocketAddress> inOrder(List<InetAddress> found, int port) {
        if (found.isEmpty()) {
            return List.of();
        }
        List<InetAddress> addresses = new ArrayList<>(found);
        int preferredLength = addresses.get(0).getAddress().length;
        Collections.shuffle(addresses);
        addresses.sort(Comparator.comparing(address -> address.getAddress().length != preferredLength));
        return addresses.stream()
                .map(address -> new InetSocketAddress(address, port))
                .toList();
    }

    /**
     * Tries one address after the other. Each attempt has its own channel.
     *
     * @param then receives null after a success, or else the last failure; on the event loop
     */
    public static void connect(
            Bootstrap bootstrap, List<InetSocketAddress> addresses, Consumer<@Nullable Throwable> then) {
        if (addresses.isEmpty()) {
            bootstrap.config().group().execute(() -> then.accept(new UnknownHostException("this name does not exist")));
            return;
        }
        boolean isLast = addresses.size() == 1;
        Bootstrap attempt = bootstrap.clone().resolver(NoopAddressResolverGroup.INSTANCE);
        if (!isLast) {
            attempt.option(ChannelOption.CONNECT_TIMEOUT_MILLIS, NEXT_ADDRESS_MILLIS);
        }
        attempt.connect(addresses.get(0)).addListener(done -> {
            if (done.isSuccess() || isLast) {
                then.accept(done.cause());
            } else {
                connect(bootstrap, addresses.subList(1, addresses.size()), then);
            }
        });
    }
}
