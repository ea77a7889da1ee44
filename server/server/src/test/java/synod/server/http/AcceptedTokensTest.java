package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.StoredToken.Kind;
import synod.service.tokens.state.TokenHash;

final class AcceptedTokensTest {
    private static final int SELF = 1;

    private final String secret = AdminTokens.newSecret();
    private final String header = "Bearer " + secret;
    private final List<StoredToken> replicated = new ArrayList<>();
    private final TokenFile file;
    private final AcceptedTokens tokens;
    private long now;

    AcceptedTokensTest(@TempDir Path folder) {
        file = new TokenFile(folder.resolve(TokenFile.NAME));
        tokens = new AcceptedTokens(file, () -> replicated, () -> SELF, () -> now);
    }

    private void replicate(Kind kind, String role, long untilMillis, int server) {
        TokenHash token = new TokenHash("bob", role, "salt", AdminTokens.hash("salt", secret));
        replicated.add(new StoredToken(kind, token, 0, untilMillis, server));
    }

    @Test
    void revocationCoversTheSecretUnderAnotherSaltAndName() throws IOException {
        AdminTokens.Created later =
                AdminTokens.NONE.with("chart", AdminRole.ADMIN, secret).all().with("bob", AdminRole.VIEWER);
        file.write(later.all());
        file.reload();
        BooleanSupplier stream = tokens.whileValid(header);
        assertThat(stream.getAsBoolean()).isTrue();
        replicate(Kind.REVOKED, "admin", StoredToken.NEVER, 0);
        assertThat(tokens.entryOf(header)).isNull();
        assertThat(stream.getAsBoolean()).isFalse();
        assertThat(tokens.entryOf("Bearer " + later.secret())).isNotNull();
    }

    @Test
    void loginOfAnotherServerCountsUntilItExpires() {
        replicate(Kind.LOGIN, "viewer", 100, SELF + 1);
        now = 99;
        assertThat(tokens.entryOf(header)).extracting(AdminTokens.Entry::role).isEqualTo(AdminRole.VIEWER);
        assertThat(tokens.namesAndRoles()).isEmpty();
        now = 100;
        assertThat(tokens.entryOf(header)).isNull();
    }

    @Test
    void ownLoginNeedsTheFile() {
        replicate(Kind.LOGIN, "admin", 100, SELF);
        assertThat(tokens.entryOf(header)).isNull();
    }

    @Test
    void unknownRoleGivesNoAccess() {
        replicate(Kind.ISSUED, "auditor", StoredToken.NEVER, 0);
        assertThat(tokens.entryOf(header)).isNull();
    }

    @Test
    void namesWithARoleComeFromTheFileAndTheLog() throws IOException {
        file.write(AdminTokens.NONE
                .with("west", AdminRole.MIRROR)
                .all()
                .with("ann", AdminRole.ADMIN)
                .all());
        file.reload();
        replicate(Kind.REVOKED, "mirror", StoredToken.NEVER, 0);
        assertThat(tokens.namesWith(AdminRole.MIRROR)).containsExactly("west");
        replicated.clear();
        replicate(Kind.ISSUED, "mirror", StoredToken.NEVER, 0);
        assertThat(tokens.namesWith(AdminRole.MIRROR)).containsExactly("bob", "west");
    }
}
