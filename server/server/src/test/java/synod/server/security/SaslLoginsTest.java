package synod.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.tls.Password;
import synod.kernel.Bytes;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.SaslStep.Outcome;
import synod.tree.Identity;

/** Tests of logins with Java's own DIGEST-MD5 client. */
final class SaslLoginsTest {
    private static final String USERS = """
            Server {
                org.apache.zookeeper.server.auth.DigestLoginModule required
                user_bob="bobs"
                user_super="supers";
            };
            """;

    @TempDir
    Path folder;

    private SaslSettings settings(String text, boolean isRequired, @Nullable Password superPassword)
            throws IOException {
        Path file = folder.resolve("jaas.conf");
        Files.writeString(file, text);
        return new SaslSettings(
                file.toString(),
                SaslSettings.DEFAULT_SECTION,
                isRequired,
                false,
                NameRules.DEFAULT,
                false,
                false,
                Set.of("bob"),
                superPassword,
                "anybody");
    }

    private SaslLogins users() throws IOException {
        return Objects.requireNonNull(SaslLogins.open(settings(USERS, true, null)));
    }

    private static SaslClient client(String user, String password, @Nullable String actsAs) throws SaslException {
        return Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"}, actsAs, "zookeeper", "zk-sasl-md5", Map.of(), questions -> {
                    for (Callback question : questions) {
                        if (question instanceof NameCallback name) {
                            name.setName(user);
                        } else if (question instanceof PasswordCallback secret) {
                            secret.setPassword(password.toCharArray());
                        } else if (question instanceof RealmCallback realm) {
                            realm.setText(realm.getDefaultText());
                        }
                    }
                });
    }

    /** Logs in and returns the last step. After a successful login it checks that the client accepts the server too. */
    private static SaslStep logIn(SaslLogins logins, String user, String password, @Nullable String actsAs)
            throws SaslException {
        SaslClient client = client(user, password, actsAs);
        SaslExchange exchange = logins.begin();
        SaslStep challenge = exchange.evaluate(Bytes.EMPTY);
        assertThat(challenge.outcome()).isEqualTo(Outcome.GOES_ON);
        byte[] answer = client.evaluateChallenge(
                Objects.requireNonNull(challenge.token()).toArray());
        SaslStep last = exchange.evaluate(Bytes.wrap(answer));
        if (last.outcome() == Outcome.DONE) {
            client.evaluateChallenge(Objects.requireNonNull(last.token()).toArray());
            assertThat(client.isComplete()).isTrue();
        } else {
            assertThat(exchange.failure()).isNotEmpty();
        }
        exchange.end();
        return last;
    }

    @Test
    void acceptsUserWithPassword() throws IOException {
        SaslStep bob = logIn(users(), "bob", "bobs", null);
        assertThat(bob.outcome()).isEqualTo(Outcome.DONE);
        assertThat(bob.proved())
                .containsExactly(
                        Identity.of("sasl", "bob"),
                        Identity.of("super", ""),
                        Identity.of(Identity.ANY_SASL, "anybody"));
        assertThat(logIn(users(), "super", "supers", "super").proved())
                .containsExactly(Identity.of("sasl", "super"), Identity.of(Identity.ANY_SASL, "anybody"));
    }

    @ParameterizedTest
    @CsvSource({"bob, wrong", "bob, supers", "bob, ''", "alice, bobs", "'', bobs", "'', ''"})
    void refusesWrongCredentials(String user, String password) throws IOException {
        assertThat(logIn(users(), user, password, null)).isEqualTo(SaslStep.FAILED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Server { org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " username=\"eve\" password=\"eves\" user_bob=\"bobs\"; };",
                "Server { com.sun.security.auth.module.Krb5LoginModule optional useKeyTab=true doNotPrompt=true"
                        + " keyTab=\"/nowhere.keytab\" principal=\"zk/host@R\"; a.B required user_bob=\"bobs\"; };",
                "\ufeffServer {\r\n a.B required\r\n user_bob=\"bobs\";\r\n};\r\n",
                "\ufeff// users\r\nServer { a.B required user_bob=\"bobs\"; };"
            })
    void takesTheUsersOfAnyModule(String text) throws IOException {
        SaslLogins logins = Objects.requireNonNull(SaslLogins.open(settings(text, false, null)));
        assertThat(logIn(logins, "bob", "bobs", null).outcome()).isEqualTo(Outcome.DONE);
        assertThat(logIn(logins, "eve", "eves", null)).isEqualTo(SaslStep.FAILED);
    }

    @Test
    void sectionWithoutUsersAdmitsNoClient() throws IOException {
        String text = "Server { a.B required username=\"eve\" password=\"eves\"; };";
        SaslLogins logins = Objects.requireNonNull(SaslLogins.open(settings(text, true, null)));
        assertThat(logIn(logins, "eve", "eves", null)).isEqualTo(SaslStep.FAILED);
    }

    @Test
    void acceptsLatin1AsZooKeeperDoesAndNamesUtf16() throws IOException {
        SaslSettings settings = settings("", false, null);
        Files.writeString(Path.of(settings.file()), "// für alle\n" + USERS, StandardCharsets.ISO_8859_1);
        assertThat(logIn(Objects.requireNonNull(SaslLogins.open(settings)), "bob", "bobs", null)
                        .outcome())
                .isEqualTo(Outcome.DONE);
        Files.writeString(Path.of(settings.file()), USERS, StandardCharsets.UTF_16);
        assertThatThrownBy(() -> SaslLogins.open(settings)).hasMessageContaining("is not UTF-8 in line 1");
    }

    @Test
    void ignoresRequestForAnotherName() throws IOException {
        SaslStep bob = logIn(users(), "bob", "bobs", "super");
        assertThat(bob.outcome()).isEqualTo(Outcome.DONE);
        assertThat(bob.proved()).contains(Identity.of("sasl", "bob")).doesNotContain(Identity.of("sasl", "super"));
    }

    @Test
    void configuredPasswordOfSuperOverridesJaasFile() throws IOException {
        SaslLogins logins = Objects.requireNonNull(SaslLogins.open(settings(USERS, true, Password.of("key", "other"))));
        assertThat(logIn(logins, "super", "supers", null)).isEqualTo(SaslStep.FAILED);
        assertThat(logIn(logins, "super", "other", null).outcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void refusesRandomTokens() throws IOException {
        SplittableRandom random = new SplittableRandom(7);
        SaslLogins logins = users();
        for (int i = 0; i < 2_000; i++) {
            SaslExchange exchange = logins.begin();
            exchange.evaluate(Bytes.EMPTY);
            byte[] said = new byte[random.nextInt(120)];
            random.nextBytes(said);
            if (i % 2 == 0) {
                byte[] form = "username=\"bob\",realm=\"zk-sasl-md5\",nonce=\"x\",nc=00000001,cnonce=\"y\",qop=auth,"
                        .getBytes(java.nio.charset.StandardCharsets.US_ASCII);
                System.arraycopy(form, 0, said, 0, Math.min(form.length, said.length));
            }
            assertThat(exchange.evaluate(Bytes.wrap(said)).outcome()).isEqualTo(Outcome.FAILED);
            assertThat(exchange.evaluate(Bytes.EMPTY).outcome()).isNotEqualTo(Outcome.DONE);
        }
    }

    @Test
    void sectionIsOptionalUnlessRequired() throws IOException {
        String other = "Client { org.apache.zookeeper.server.auth.DigestLoginModule required username=\"bob\"; };";
        assertThat(SaslLogins.open(settings(other, false, null))).isNull();
        SaslSettings demanded = settings(other, true, null);
        assertThatThrownBy(() -> SaslLogins.open(demanded))
                .isInstanceOf(SaslConfigurationException.class)
                .hasMessageContaining("has no section Server");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
                        + " keyTab=\"/nowhere.keytab\" principal=\"zk/host@R\" doNotPrompt=true; };"
                        + " | cannot log in to Kerberos",
                "Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
                        + " keyTab=\"/nowhere.keytab\" principal=\"zk/host@R\"; }; | /nowhere.keytab does not exist",
                "Server { secret-word | is not a valid JAAS configuration",
            })
    void refusesUnusableFile(String text, String expected) throws IOException {
        SaslSettings settings = settings(text, false, null);
        assertThatThrownBy(() -> SaslLogins.open(settings))
                .isInstanceOf(SaslConfigurationException.class)
                .hasMessageContaining(expected)
                .hasMessageNotContaining("secret-word");
    }

    @Test
    void refusesMissingFile() {
        SaslSettings settings = new SaslSettings(
                folder.resolve("missing").toUri().toString(),
                "Server",
                false,
                false,
                NameRules.DEFAULT,
                false,
                false,
                Set.of(),
                null,
                null);
        assertThatThrownBy(() -> SaslLogins.open(settings))
                .isInstanceOf(SaslConfigurationException.class)
                .hasMessageContaining("cannot read the file");
    }

    @Test
    void acceptsFileNamesInJavasFormats() throws IOException {
        SaslSettings plain = settings(USERS, true, null);
        for (String name :
                new String[] {"=" + plain.file(), Path.of(plain.file()).toUri().toString()}) {
            SaslSettings named = new SaslSettings(
                    name, "Server", true, false, NameRules.DEFAULT, false, false, Set.of(), null, null);
            assertThat(logIn(Objects.requireNonNull(SaslLogins.open(named)), "bob", "bobs", null)
                            .proved())
                    .containsExactly(Identity.of("sasl", "bob"));
        }
    }
}
