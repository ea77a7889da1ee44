package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

class SynodExtensionTest {
    @RegisterExtension
    static final SynodExtension SYNOD =
            new SynodExtension().with(SynodServer.builder().set("tickTime", "123"));

    private static final List<SynodServer> OWN = new ArrayList<>();
    private static final List<SynodServer> SHARED = new ArrayList<>();

    @AfterAll
    static void allAreClosed() {
        for (List<SynodServer> servers : List.of(OWN, SHARED)) {
            assertThat(servers)
                    .allSatisfy(server -> assertThatIllegalStateException()
                            .isThrownBy(server::resume)
                            .withMessageContaining("closed"));
        }
    }

    @Nested
    class OneForEachTest {
        @BeforeEach
        void prepare(SynodServer server) {
            assertThat(OWN).doesNotContain(server);
            OWN.add(server);
        }

        @RepeatedTest(2)
        void testGetsTheServerOfItsPreparation(SynodServer server) throws IOException {
            assertThat(OWN).last().isSameAs(server);
            assertThat(ClientsTestCase.fourLetters(server.connectString(), "conf"))
                    .contains("tickTime=123");
        }
    }

    @Nested
    class OneForTheClass {
        @BeforeAll
        static void prepare(SynodServer server) {
            SHARED.add(server);
        }

        @RepeatedTest(2)
        void testsShareTheServer(SynodServer server) throws IOException {
            assertThat(SHARED).containsExactly(server);
            assertThat(ClientsTestCase.fourLetters(server.connectString(), "ruok"))
                    .isEqualTo("imok");
        }
    }
}
