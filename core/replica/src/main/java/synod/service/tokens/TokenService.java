package synod.service.tokens;

import java.util.List;
import java.util.Set;
import synod.kernel.SectionLoader;
import synod.replica.log.ClientSide;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.service.tokens.state.TokenTable;

/** The replicated admin tokens: the state in {@link TokenTable}, and each server's part in {@link TokenRequests}. */
public final class TokenService implements Service<TokenTable> {
    /** The id of the service in the log and in snapshots. */
    public static final int ID = 19;

    /** The name of the service in {@code synod migrate switch --drop}. */
    public static final String NAME = "tokens";

    @Override
    public int id() {
        return ID;
    }

    @Override
    public SectionLoader<TokenTable> loader() {
        return TokenTable.loader();
    }

    @Override
    public ClientSide clientSide(TokenTable table, ServiceContext context) {
        return new TokenRequests(table, context.log(), context.clusterId());
    }

    /** A server begins its logins again. */
    @Override
    public boolean isUnwritten(TokenTable table) {
        return table.lastingEntries() == 0;
    }

    /** Without its revocation, the token of a read-only file would be valid again. */
    @Override
    public List<String> obstaclesToZab(TokenTable table, Set<String> dropped) {
        return table.lastingEntries() == 0 || dropped.contains(NAME)
                ? List.of()
                : List.of("ZAB cannot hold the replicated tokens and revocations that synod token status lists: add the"
                        + " tokens that you need to each server's file, delete the revoked ones there, and add --drop "
                        + NAME);
    }
}
