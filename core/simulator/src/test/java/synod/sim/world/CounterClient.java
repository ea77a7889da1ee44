package synod.sim.world;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/**
 * A client of the {@link CounterService} that sends one request after the other, each to any node. Every acknowledged
 * command must have a number of its own: a second command with the same number proves that the first one was lost.
 */
public final class CounterClient implements SimConnection {
    private static final long MILLISECOND = 1_000_000L;
    private static final long PATIENCE_NANOS = 2_000 * MILLISECOND;
    private static final int CLEARS = 5;

    private final World world;
    private final SplittableRandom random;
    private final Set<Long> numbers;
    private long connection;
    private long highest;

    /** @param numbers the numbers of all acknowledged commands, shared by all clients of the world */
    public CounterClient(World world, SplittableRandom random, Set<Long> numbers) {
        this.world = world;
        this.random = random;
        this.numbers = numbers;
    }

    public static Set<Long> noNumbers() {
        return new HashSet<>();
    }

    /** Returns the highest number of an acknowledged command. */
    long highest() {
        return highest;
    }

    /** Sends the next request on a new connection. */
    public void send() {
        connection = world.nextConnection();
        long current = connection;
        SimServer node = world.nodes().get(random.nextInt(world.nodes().size()));
        int operation = random.nextInt(CLEARS) == 0 ? CounterService.CLEAR : CounterService.ADD;
        if (node.attach(this)) {
            node.input(replica -> {
                replica.clientSide(CounterService.ID).onConnected(current, SimServer.CLIENT_ADDRESS, List.of());
                replica.clientSide(CounterService.ID).onRequest(current, Bytes.wrap(new byte[] {(byte) operation}));
            });
        }
        world.timeline().after(PATIENCE_NANOS, () -> {
            if (connection == current) {
                send();
            }
        });
    }

    private void sendSoon() {
        long current = connection;
        world.timeline().after(random.nextLong(50 * MILLISECOND), () -> {
            if (connection == current) {
                send();
            }
        });
    }

    @Override
    public long connection() {
        return connection;
    }

    @Override
    public void receive(Bytes frames, long from) {
        ByteReader in = new ByteReader(frames);
        try {
            in.readInt();
            long number = in.readLong();
            if (!numbers.add(number)) {
                throw new ViolationException("an acknowledged command is lost: two commands have number " + number);
            }
            highest = Math.max(highest, number);
        } catch (MalformedBytesException e) {
            throw new ViolationException("a reply cannot be read: " + e.getMessage());
        }
        if (from == connection) {
            sendSoon();
        }
    }

    @Override
    public void closedByServer(long from, CloseReason reason) {
        world.count("counter: " + reason.text());
        if (from == connection) {
            sendSoon();
        }
    }

    @Override
    public void onClosed(String why) {
        sendSoon();
    }
}
