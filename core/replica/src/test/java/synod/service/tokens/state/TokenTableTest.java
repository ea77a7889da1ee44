package synod.service.tokens.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.Turn;
import synod.service.tokens.state.TokenCommand.BeginLogin;
import synod.service.tokens.state.TokenCommand.EndLogin;
import synod.service.tokens.state.TokenCommand.Forget;
import synod.service.tokens.state.TokenCommand.Issue;
import synod.service.tokens.state.TokenCommand.Revoke;

final class TokenTableTest {
    private static final long OWN = 7;
    private static final long OTHER = 8;

    private record At(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

    private final TokenTable table = new TokenTable();
    private long now = 1_000;
    private long cluster = OWN;
    private int level = FeatureLevel.SIXTH;

    private static TokenHash token(String name, String hash) {
        return new TokenHash(name, "admin", "salt", hash);
    }

    private TokenResult apply(TokenCommand command) throws MalformedBytesException {
        ByteWriter out = new ByteWriter(64);
        TokenTable.write(out, cluster, command);
        ByteReader in = new ByteReader(out.toBytes());
        table.apply(new At(1, now, 1, level), in);
        in.end();
        return table.lastResult();
    }

    private List<String> entriesOf(long id) {
        return table.entriesOf(id).stream()
                .map(entry -> entry.kind() + " " + entry.token().hash())
                .toList();
    }

    @Test
    void newSecretRevokesTheOldOneAndTheSameSecretDoesNot() throws MalformedBytesException {
        apply(new Issue(token("bob", "1")));
        assertThat(apply(new Issue(token("bob", "1")))).isEqualTo(TokenResult.DONE);
        assertThat(entriesOf(OWN)).containsExactly("ISSUED 1");
        apply(new Issue(token("bob", "2")));
        assertThat(apply(new Issue(token("bob", "1")))).isEqualTo(TokenResult.REVOKED);
        assertThat(entriesOf(OWN)).containsExactly("REVOKED 1", "ISSUED 2");
    }

    @Test
    void revocationTakesTokensLoginsAndFileEntriesOfExactlyOneName() throws MalformedBytesException {
        apply(new Issue(token("bob", "1")));
        apply(new Issue(token("bobby", "2")));
        apply(new BeginLogin(token("bob", "3"), 2, 500));
        for (int repeated = 0; repeated < 2; repeated++) {
            assertThat(apply(new Revoke("bob", List.of(token("bob", "4"))))).isEqualTo(TokenResult.DONE);
            assertThat(entriesOf(OWN)).containsExactly("REVOKED 1", "ISSUED 2", "REVOKED 3", "REVOKED 4");
            now += 1_000;
        }
        assertThat(apply(new BeginLogin(token("bob", "3"), 2, 500))).isEqualTo(TokenResult.REVOKED);
        assertThat(apply(new EndLogin(token("bob", "3")))).isEqualTo(TokenResult.NOT_FOUND);
        assertThat(apply(new Revoke("bo", List.of()))).isEqualTo(TokenResult.NOT_FOUND);
        assertThat(apply(new Forget("bobby"))).isEqualTo(TokenResult.NOT_FOUND);
        assertThat(apply(new Forget("bob"))).isEqualTo(TokenResult.DONE);
        assertThat(entriesOf(OWN)).containsExactly("ISSUED 2");
    }

    @Test
    void loginsExpireOrEndWithoutATrace() throws MalformedBytesException {
        apply(new BeginLogin(token("ann", "1"), 1, 500));
        now += 499;
        apply(new BeginLogin(token("ann", "2"), 2, 500));
        assertThat(entriesOf(OWN)).containsExactly("LOGIN 1", "LOGIN 2");
        assertThat(table.lastingEntries()).isZero();
        now++;
        apply(new EndLogin(token("ann", "2")));
        assertThat(table.isUnused()).isTrue();
    }

    @Test
    void fullTableRefusesNewEntriesButRevokesItsOwn() throws MalformedBytesException {
        List<TokenHash> inFile = new ArrayList<>();
        while (inFile.size() < TokenTable.MAX_ENTRIES - 1) {
            inFile.add(token("old", "old" + inFile.size()));
        }
        apply(new Revoke("old", inFile));
        assertThat(apply(new Issue(token("bob", "1")))).isEqualTo(TokenResult.DONE);
        assertThat(apply(new Issue(token("bob", "2")))).isEqualTo(TokenResult.FULL);
        assertThat(apply(new BeginLogin(token("ann", "3"), 1, 500))).isEqualTo(TokenResult.FULL);
        assertThat(entriesOf(OWN)).endsWith("ISSUED 1");
        assertThat(apply(new Revoke("bob", List.of(token("bob", "4"))))).isEqualTo(TokenResult.FULL);
        assertThat(entriesOf(OWN)).hasSize(TokenTable.MAX_ENTRIES).endsWith("REVOKED 1");
    }

    @Test
    void anotherClusterKeepsOnlyTheRevocations() throws MalformedBytesException {
        apply(new Issue(token("ann", "1")));
        apply(new BeginLogin(token("ann", "2"), 1, 500));
        apply(new Revoke("bob", List.of(token("bob", "3"))));
        assertThat(entriesOf(OTHER)).containsExactly("REVOKED 3");
        cluster = OTHER;
        apply(new Issue(token("cy", "4")));
        assertThat(entriesOf(OTHER)).containsExactly("REVOKED 3", "ISSUED 4");
    }

    @Test
    void snapshotHasTheStateOfItsMoment() throws MalformedBytesException {
        apply(new Issue(token("ann", "1")));
        apply(new BeginLogin(token("ann", "2"), 3, 500));
        apply(new Revoke("bob", List.of(token("bob", "3"))));
        List<StoredToken> before = table.entriesOf(OWN);
        long digest = table.digest();
        SnapshotSection section = table.snapshot();
        List<Bytes> blocks = new ArrayList<>();
        while (!section.write(1, blocks::add)) {
            apply(new Revoke("ann", List.of()));
        }
        SectionLoader<TokenTable> loader = TokenTable.loader();
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        TokenTable loaded = loader.finish();
        assertThat(loaded.entriesOf(OWN)).isEqualTo(before);
        assertThat(loaded.entriesOf(OTHER)).hasSize(1);
        assertThat(loaded.digest()).isEqualTo(digest).isNotEqualTo(table.digest());
    }

    @Test
    void olderLevelHasNoTokenCommands() {
        level = FeatureLevel.FIFTH;
        assertThatThrownBy(() -> apply(new Forget("bob"))).isInstanceOf(MalformedBytesException.class);
    }
}
