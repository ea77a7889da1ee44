package synod.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.cli.Verb;
import synod.cli.Verbs;

final class UnknownVerbTest {
    /** The commands that ZooKeeperMain 3.9.5 lists, and two that it had before. */
    private static final String ZOOKEEPER = "addWatch addauth close config connect create delete deleteall delquota get"
            + " getAcl getAllChildrenNumber getEphemerals history listquota ls printwatches quit reconfig redo"
            + " removewatches set setAcl setquota stat sync version whoami ls2 rmr";

    private static final List<String> NAMES = Verbs.ALL.stream()
            .filter(verb -> verb.command() != null)
            .map(Verb::name)
            .toList();

    @Test
    void supportsOrExplainsEveryCommandOfZooKeepersShell() {
        for (String command : ZOOKEEPER.split(" ", -1)) {
            if (!NAMES.contains(command)) {
                assertThat(UnknownVerb.atCommandLine(command, NAMES))
                        .startsWith("unknown command \"" + command + "\"; ")
                        .doesNotContain("did you mean", "lists all commands");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            getAcl    | use: synod acl PATH
            GETACL    | use: synod acl PATH
            rmr       | use: synod delete --recursive PATH
            rm        | use: synod delete PATH
            rmdir     | use: synod delete PATH
            rmm       | use: synod delete PATH
            delteall  | use: synod delete --recursive PATH
            gte       | did you mean synod get?
            craete    | did you mean synod create?
            sesion    | did you mean synod session?
            x         | synod --help lists all commands
            dance     | synod --help lists all commands
            """)
    void suggestsTheNearestCommand(String word, String hint) {
        assertThat(UnknownVerb.atCommandLine(word, NAMES)).isEqualTo("unknown command \"" + word + "\"; " + hint);
    }

    @Test
    void omitsTheProgramNameInTheShell() {
        assertThat(UnknownVerb.inShell("getAcl", NAMES)).endsWith("; use: acl PATH");
        assertThat(UnknownVerb.inShell("gte", NAMES)).endsWith("; did you mean get?");
        assertThat(UnknownVerb.inShell("dance", NAMES)).endsWith("; help lists all commands");
    }
}
