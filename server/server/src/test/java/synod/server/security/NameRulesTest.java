package synod.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NameRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RULE:[1:$1]                                | bob@THERE    | bob
            RULE:[1:$1]                                | svc/h@HERE   | svc/h@HERE
            RULE:[1:$1@$0](.*@THERE)s/@.*// DEFAULT    | bob@THERE    | bob
            RULE:[1:$1@$0](.*@THERE)s/@.*// DEFAULT    | bob@HERE     | bob
            RULE:[1:$1@$0](.*@THERE)s/@.*// DEFAULT    | bob@NOWHERE  | bob@NOWHERE
            RULE:[2:$1-$2](svc-.*)s/svc/app/DEFAULT    | svc/h@HERE   | app-h
            DEFAULT RULE:[1:$1]s/b/x/                  | bob@HERE     | bob
            RULE:[1:$1]s/b/x/                          | bob@HERE     | xob
            RULE:[1:$1]s/b/x/g                         | bob@HERE     | xox
            RULE:[1:$1](bo)                            | bob@HERE     | bob@HERE
            RULE:[1:$1]                                | b$1@HERE     | b$1
            RULE:[1:$1@$0] DEFAULT                     | bob@HERE     | bob@HERE
            """)
    void theFirstRuleThatAppliesGivesTheName(String rules, String name, String expected) {
        assertThat(new PrincipalNames(NameRules.parse(rules), true, true, () -> "HERE").shorten(name))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "default",
                "DEFAULT x",
                "RULE:[:$1]",
                "RULE:[1:$2]",
                "RULE:[1:$]",
                "RULE:[1:$1]([)",
                "RULE:[1:$1]/L"
            })
    void refusesInvalidRules(String rules) {
        assertThatThrownBy(() -> NameRules.parse(rules)).isInstanceOf(IllegalArgumentException.class);
    }
}
