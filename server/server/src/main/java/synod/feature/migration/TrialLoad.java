package synod.feature.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.kernel.MalformedBytesException;
import synod.replica.zab.ZabData;
import synod.server.files.TransferException;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;

/**
 * The result of reading the files of a running ZooKeeper with the loader that will take them over. Nothing is changed.
 *
 * @param isLoaded false if the memory was too small for it
 * @param shortestSessionMillis 0 if no session was loaded
 * @param lines the findings, for the operator
 */
public record TrialLoad(boolean isLoaded, int shortestSessionMillis, List<String> lines) {
    /** The server can roll or purge a file while it is read. Damage shows in each attempt. */
    private static final int ATTEMPTS = 3;

    /** The objects around the bytes of znodes and transactions, and room for the garbage collector. */
    private static final int MEMORY_PER_BYTE = 3;

    private static final long MIB = 1 << 20;

    /**
     * Loads the files if they fit into the memory.
     *
     * @throws TransferException if Synod would refuse the files
     */
    public static TrialLoad of(VoterFolder folder, long spareBytes) throws TransferException {
        for (int attempt = 1; ; attempt++) {
            try {
                return attempt(folder, spareBytes);
            } catch (TransferException e) {
                if (attempt == ATTEMPTS) {
                    throw new TransferException("Synod cannot load the files of this server: " + e.getMessage());
                }
            }
        }
    }

    private static TrialLoad attempt(VoterFolder folder, long spareBytes) throws TransferException {
        List<String> lines = new ArrayList<>();
        MissingLog.check(folder.dataDirectory(), folder.logDirectory(), warning -> lines.add("Warning: " + warning));
        long needed = MEMORY_PER_BYTE * ZooKeeperFolder.bytesToLoad(folder.dataDirectory(), folder.logDirectory());
        if (needed > spareBytes) {
            lines.add(
                    "Warning: the snapshot and the log were NOT CHECKED. Loading them needs " + (needed / MIB + 1)
                            + " MiB, and " + spareBytes / MIB
                            + " MiB are spare within the planned heap and the free memory. To check them, raise --heap, or run synod snapshot import on a copy on another machine");
            return new TrialLoad(false, 0, lines);
        }
        ZooKeeperState state = replay(folder.read());
        lines.add("Synod has loaded the snapshot and the log: " + state.tree().nodeCount() + " znodes at zxid 0x"
                + Long.toHexString(state.zxid()) + ".");
        return new TrialLoad(true, state.sessions().shortestTimeoutMillis(), lines);
    }

    /** Applies the log, as a member does when its leader has confirmed it. */
    private static ZooKeeperState replay(ZabData data) throws TransferException {
        ZooKeeperState state = Objects.requireNonNull(data.snapshot());
        OrderedTransactions replay = new OrderedTransactions(new ZooKeeperCommands(state));
        try {
            for (Transaction transaction : data.log()) {
                replay.apply(TransactionCodec.decode(transaction.data()));
            }
        } catch (MalformedBytesException e) {
            throw new TransferException("a transaction cannot be used: " + e.getMessage());
        }
        return state;
    }
}
