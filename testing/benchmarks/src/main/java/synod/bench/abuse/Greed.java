package synod.bench.abuse;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import synod.bench.load.BlockingClient;

/** The kinds of greedy clients. */
public enum Greed {
    /** 150 clients read a znode of 1 MB. */
    READS(10),
    /** Clients send up to 100 such reads at once, and read the replies. */
    PIPELINED_READS(11),
    /** Clients send multiReads with up to 600 such reads. */
    MULTI_READS(12),
    /** Eight connections send writes of 0.5 to 1 MB without a pause. */
    WRITES(13),
    /** A client creates znodes of 100 kB until it is refused, and then deletes them. */
    CREATES(14),
    /** Ten clients with a recursive watch do not read, while another one changes the znodes. */
    DEAF_WATCHERS(15),
    /** Clients set watches without end. */
    WATCHES(16),
    /** Clients open sessions without end, and close none. */
    SESSIONS(17),
    /** 300 connections send most of a frame of 1 MB. */
    HALF_FRAMES(18),
    /** 600 connections to each client port, HTTP port and lock port send nothing. */
    IDLE(19),
    /** An address with {@code rate=1} sends 320 writes of 500 kB. */
    LIMITED(20);

    private final int host;

    Greed(int host) {
        this.host = host;
    }

    /** Returns the name on the command line. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the address that all clients of this kind connect from. */
    InetAddress address() {
        return BlockingClient.loopback(host);
    }

    /**
     * Returns the kinds with these names; all kinds if there is no name.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static List<Greed> named(List<String> ids) {
        List<String> known = Arrays.stream(values()).map(Greed::id).toList();
        for (String id : ids) {
            if (!known.contains(id)) {
                throw new IllegalArgumentException("no kind \"" + id + "\"; there are " + String.join(", ", known));
            }
        }
        return Arrays.stream(values())
                .filter(kind -> ids.isEmpty() || ids.contains(kind.id()))
                .toList();
    }
}
