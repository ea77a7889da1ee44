package synod.server.loop;

import java.util.List;
import java.util.stream.Collectors;
import synod.kernel.NodeId;

/**
 * The connected members whose history contradicts that of this server.
 *
 * @param lacksQuorum true if this server does not serve with a quorum of its own side
 */
public record Divergence(List<NodeId> servers, boolean lacksQuorum) {
    /** The next steps, without a last full stop. */
    public static final String ADVICE =
            "Delete no data. Start the missing voters, so that one side has a quorum. If they are lost, see \"Split brain\" in docs/operate/recovery.md";

    /** Returns a sentence about the cause, without a full stop. */
    public String cause() {
        return "the history of this server has diverged from that of "
                + servers.stream().map(id -> "server " + id.value()).collect(Collectors.joining(", "));
    }
}
