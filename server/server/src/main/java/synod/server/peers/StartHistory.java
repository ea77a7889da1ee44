package synod.server.peers;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.NodeId;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.PeerHello.Start;
import synod.server.files.DurableFile;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;

/**
 * Detects an old copy of this server's data folder. The folder lists the starts of its server, and each peer stores the last one
 * that it has seen. If a peer knows a start that the list lacks, the folder has also lost promises, and the server stops.
 *
 * <p>Each number is higher than the previous one by a random step. So an old copy cannot catch up by starting several times.
 * {@code docs/decisions/0003-voters-recover-before-they-vote.md} lists the cases that this does not detect.
 *
 * <p>If most disks were rolled back, a late peer knows starts that the working quorum has forgotten, and must not stop it. So a server
 * that serves with a quorum under log matching drops its earlier starts, and accepts all lower numbers. From then on its numbers follow
 * the wall clock, so that a start after a restore is higher than the forgotten ones. A wrong clock affects only this detection.
 *
 * <p>Each file is a sequence of 64-bit numbers, and the last one is a checksum. After the constructor, only the event loop may
 * call the methods.
 */
public final class StartHistory {
    /** The next steps for an old copy, without a last full stop. */
    public static final String ADVICE =
            "The copy lacks promises and writes, and must not vote. Start the server with the newer"
                    + " directory. If most voters have only old copies, move nothing: stop all servers, and save their data with"
                    + " \"synod recover\". If the other voters have a quorum, a server with an empty directory copies their data";

    static final int MAX_STARTS = 1_000;

    private static final Logger log = LoggerFactory.getLogger("disk");
    private static final int MAX_PEERS = 1_000;
    private static final int PEER_NUMBERS = 3;

    /** A random step is at most two seconds of the clock. */
    private static final int NUMBERS_PER_MILLI = 1 << 20;

    /** The year 2109. A later clock must not let the numbers overflow. */
    private static final long MAX_MILLIS = 1L << 42;

    private final Path ownFile;
    private final Path peersFile;

    /** Exists after a detection. The peer that has revealed the copy may be down at the next start. */
    private final Path oldCopyFile;

    private final Executor background;
    private final FatalExit fatalExit;

    /** The number of the folder, followed by its starts, oldest first. Empty if no start was ever written. */
    private final List<Long> own;

    private final Map<NodeId, Start> peers = new LinkedHashMap<>();
    private final boolean isVisit;
    private final Set<NodeId> behind = new HashSet<>();
    private final BooleanSupplier isMatched;
    private boolean isRevealed;

    /**
     * Records a start, and waits for the disk.
     *
     * @param file the list of starts. It belongs next to the journal, because the journal contains the promises
     * @param isMatched tests whether the server serves with a quorum that has matched its log
     * @throws UnusableStateException if the folder is known to be an old copy
     */
    public StartHistory(
            Path file, long wallMillis, BooleanSupplier isMatched, Executor background, FatalExit fatalExit) {
        this(file, recordStart(file, wallMillis), false, isMatched, background, fatalExit);
    }

    private StartHistory(
            Path file,
            List<Long> own,
            boolean isVisit,
            BooleanSupplier isMatched,
            Executor background,
            FatalExit fatalExit) {
        this.ownFile = file;
        this.peersFile = file.resolveSibling(file.getFileName() + "-of-peers");
        this.oldCopyFile = oldCopyFile(file);
        this.background = background;
        this.fatalExit = fatalExit;
        this.own = own;
        this.isMatched = isMatched;
        this.isVisit = isVisit;
        List<Long> known = read(peersFile);
        for (int i = 0; i + PEER_NUMBERS <= known.size(); i += PEER_NUMBERS) {
            peers.put(NodeId.of(known.get(i).intValue()), new Start(known.get(i + 1), known.get(i + 2)));
        }
    }

    /**
     * Returns a history for connections that never vote. It writes nothing, and names no start at all: the file may belong to a copy of
     * the ensemble, and its starts would stop healthy members.
     */
    public static StartHistory withoutStart(Path file) {
        return new StartHistory(file, List.of(), true, () -> false, write -> {}, (code, line, cause) -> {});
    }

    /** Returns true if a peer has revealed the folder of this list of starts as an old copy. */
    public static boolean isOldCopy(Path file) {
        return Files.exists(oldCopyFile(file));
    }

    private static Path oldCopyFile(Path file) {
        return file.resolveSibling(file.getFileName() + "-of-old-copy");
    }

    private static List<Long> recordStart(Path file, long wallMillis) {
        if (isOldCopy(file)) {
            throw new UnusableStateException(cause(file, "another server") + ". " + ADVICE);
        }
        List<Long> before = read(file);
        List<Long> after = withStart(before, wallMillis);
        // Peers must learn only of starts that are on the disk. With a full disk, this start counts as the previous
        // one.
        return write(file, after) ? after : before;
    }

    private static List<Long> withStart(List<Long> before, long wallMillis) {
        SecureRandom random = new SecureRandom();
        List<Long> after = new ArrayList<>(before.isEmpty() ? List.of(random.nextLong() | 1, 0L) : before);
        long next = after.get(after.size() - 1) + 1 + random.nextInt(Integer.MAX_VALUE);
        // A complete list begins with 0. It keeps to small steps, with which isBehind can notice an old copy.
        long millis = after.get(1) == 0 ? 0 : Math.min(wallMillis, MAX_MILLIS);
        after.add(Math.max(next, millis * NUMBERS_PER_MILLI + random.nextInt(NUMBERS_PER_MILLI)));
        if (after.size() > 1 + MAX_STARTS) {
            after.remove(1);
        }
        return after;
    }

    /** Drops the earlier starts once log matching has confirmed the data. Due at short intervals. */
    public void review() {
        if (own.size() > 2 && !isRevealed && isMatched.getAsBoolean()) {
            own.subList(1, own.size() - 1).clear();
            List<Long> numbers = List.copyOf(own);
            background.execute(() -> write(ownFile, numbers));
        }
    }

    /** Returns the present start of this server. */
    Start own() {
        return own.isEmpty() ? Start.NONE : new Start(own.get(0), own.get(own.size() - 1));
    }

    /** Returns the last known start of a peer, for the greeting. */
    Start of(NodeId peer) {
        return isVisit ? Start.NONE : peers.getOrDefault(peer, Start.NONE);
    }

    /** Returns true if a peer has greeted a visit with an earlier start of its folder than the known one. */
    public boolean isBehind(NodeId peer) {
        return behind.contains(peer);
    }

    /** Stores the start of a peer that has accepted this server. A visit only compares it. */
    void remember(NodeId peer, Start start) {
        if (isVisit) {
            Start known = peers.get(peer);
            if (known != null && known.folder() == start.folder() && start.number() < known.number()) {
                behind.add(peer);
            }
            return;
        }
        // A peer that only asks a question names no start, and may still have an old copy.
        if (start.equals(of(peer)) || start.equals(Start.NONE)) {
            return;
        }
        peers.remove(peer);
        peers.put(peer, start);
        if (peers.size() > MAX_PEERS) {
            peers.remove(peers.keySet().iterator().next());
        }
        List<Long> numbers = new ArrayList<>();
        peers.forEach((id, last) -> numbers.addAll(List.of((long) id.value(), last.folder(), last.number())));
        background.execute(() -> write(peersFile, numbers));
    }

    /** Returns true if the folder agrees with the start that a peer knows. */
    boolean contains(Start known) {
        review();
        // A new folder has another number, and recovers its promises before it votes.
        return own.isEmpty()
                || known.folder() != own.get(0)
                || known.number() < own.get(1)
                || own.subList(1, own.size()).contains(known.number());
    }

    /** Returns true if the folder {@link #contains} the start that a member knows. Otherwise it ends the server. */
    boolean check(NodeId peer, Start known) {
        if (contains(known)) {
            return !isRevealed;
        }
        isRevealed = true;
        try {
            if (!Files.exists(oldCopyFile)) {
                Files.move(ownFile, oldCopyFile, StandardCopyOption.ATOMIC_MOVE);
                DurableFile.sync(ownFile.resolveSibling("."));
            }
        } catch (IOException e) {
            log.warn("cannot write {}", oldCopyFile, e);
        }
        fatalExit.stop(ExitCode.DATA_FOLDER, cause(ownFile, "server " + peer.value()) + ". " + ADVICE, null);
        return false;
    }

    /** Returns the first sentence of a message about an old copy, without a full stop. */
    public static String cause(Path file, String witness) {
        return "the directory " + file.getParent() + " is an old copy: " + witness
                + " knows a later start of this server";
    }

    /** Returns no numbers if the file is missing or damaged. Detection then begins again with this start. */
    private static List<Long> read(Path file) {
        try {
            if (!Files.exists(file)) {
                return List.of();
            }
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            int length = bytes.capacity() - Long.BYTES;
            if (length <= 0 || length % Long.BYTES != 0 || bytes.getLong(length) != checksum(bytes, length)) {
                log.warn("ignored {}, because it is damaged: the server writes it again", file);
                return List.of();
            }
            List<Long> numbers = new ArrayList<>();
            while (bytes.position() < length) {
                numbers.add(bytes.getLong());
            }
            return numbers;
        } catch (IOException e) {
            log.warn("cannot read {}: the server writes it again", file, e);
            return List.of();
        }
    }

    private static long checksum(ByteBuffer bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(0, length));
        return checksum.getValue();
    }

    /** Returns true if the numbers are durable. */
    private static boolean write(Path file, List<Long> numbers) {
        ByteBuffer bytes = ByteBuffer.allocate((numbers.size() + 1) * Long.BYTES);
        numbers.forEach(bytes::putLong);
        bytes.putLong(checksum(bytes, bytes.position()));
        try {
            DurableFile.of(file).replace(bytes.array());
            return true;
        } catch (IOException e) {
            log.warn("cannot write {}: {}. An old copy of a data directory may stay undetected", file, e.toString());
            return false;
        }
    }
}
