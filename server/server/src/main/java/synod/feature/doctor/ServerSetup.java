package synod.feature.doctor;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.replica.identity.data.DataProblem;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.server.config.OwnPort;
import synod.server.security.TlsSettings;

/**
 * Valid configuration of a server, as the checks need it.
 *
 * @param settings the value of every key that the server reads, without secrets
 * @param warnings the warnings that the server logs at its start
 * @param givenKeys the keys that the operator has set
 * @param servers the members, or the server lines of the file if these are unknown; none for a server alone
 * @param own the line of this server; null for a server alone
 * @param hasZooKeeperPeers true if the server talks to the others as Apache ZooKeeper does, with an election port and in ticks
 * @param ports the addresses on which the server listens
 * @param clientTls the TLS settings for clients; null for none
 * @param serverTls the TLS settings between servers and of the HTTP port; null for none
 */
public record ServerSetup(
        SortedMap<String, String> settings,
        List<String> warnings,
        List<String> givenKeys,
        ServerList servers,
        @Nullable ServerLine own,
        Storage storage,
        boolean hasZooKeeperPeers,
        List<OwnPort> ports,
        @Nullable TlsSettings clientTls,
        @Nullable TlsSettings serverTls) {
    /**
     * Folders of a server.
     *
     * @param hasZooKeeperData true if the server refuses to start because of files of Apache ZooKeeper
     * @param problem another reason why the server refuses its data, or null
     * @param dataBytes the memory of the data in the last run, or the length of the largest snapshot if that is more
     * @param reserveBytes the free space below which writes are refused
     * @param lowBytes returns the free space below which the server warns, for a disk of the given size
     */
    public record Storage(
            Path data,
            Path journal,
            boolean hasZooKeeperData,
            @Nullable DataProblem problem,
            long dataBytes,
            long reserveBytes,
            LongUnaryOperator lowBytes) {}

    String text(String key) {
        return settings.getOrDefault(key, "");
    }

    long number(String key) {
        return text(key).matches("[0-9]{1,18}") ? Long.parseLong(text(key)) : 0;
    }
}
