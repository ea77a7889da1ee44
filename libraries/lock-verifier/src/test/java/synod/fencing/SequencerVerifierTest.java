package synod.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class SequencerVerifierTest {
    private static final FencingToken TOKEN = new FencingToken(3, 9);

    private final KeyPair pair =
            KeyPairGenerator.getInstance(SequencerClaims.ALGORITHM).generateKeyPair();
    private final SequencerVerifier verifier = new SequencerVerifier(
            List.of(Base64.getEncoder().encodeToString(pair.getPublic().getEncoded()), ""));

    SequencerVerifierTest() throws GeneralSecurityException {}

    private static String sequencer(KeyPair signer, boolean isExclusive) throws GeneralSecurityException {
        return Base64.getUrlEncoder()
                .encodeToString(new SequencerClaims(1, 2, TOKEN, isExclusive, "/a").sign(signer.getPrivate()));
    }

    @Test
    void acceptsOnlyExclusiveHoldersOfItsLockAndCell() throws Exception {
        KeyPair other = KeyPairGenerator.getInstance(SequencerClaims.ALGORITHM).generateKeyPair();
        assertThat(verifier.exclusiveHolder("a", sequencer(pair, true))).isEqualTo(TOKEN);
        assertThatThrownBy(() -> verifier.exclusiveHolder("b", sequencer(pair, true)))
                .hasMessageContaining("lock /a");
        assertThatThrownBy(() -> verifier.exclusiveHolder("a", sequencer(pair, false)))
                .hasMessageContaining("shared");
        assertThatThrownBy(() -> verifier.exclusiveHolder("a", sequencer(other, true)))
                .hasMessageContaining("no known key");
        assertThatThrownBy(() -> verifier.exclusiveHolder("a", "?")).hasMessageContaining("Base64");
    }

    @Test
    void refusesEveryChangedOrMissingByte() throws Exception {
        byte[] valid = Base64.getUrlDecoder().decode(sequencer(pair, true));
        for (int i = 0; i < valid.length; i++) {
            byte[] changed = valid.clone();
            changed[i]++;
            byte[] cut = Arrays.copyOf(valid, i);
            assertThatThrownBy(() -> verifier.verify(changed)).isInstanceOf(InvalidSequencerException.class);
            assertThatThrownBy(() -> verifier.verify(cut)).isInstanceOf(InvalidSequencerException.class);
        }
    }

    @Test
    void tokensAndTheirTextsHaveSameOrder() {
        List<FencingToken> tokens =
                List.of(TOKEN, new FencingToken(3, 10), new FencingToken(3, 16), new FencingToken(16, 1));
        assertThat(tokens).isSorted();
        assertThat(tokens.stream().map(FencingToken::toString)).isSorted();
    }
}
