package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessRuleTest {
    @ParameterizedTest
    @CsvSource({
        "world:anyone:r, 1, world, anyone",
        "world:anyone:w, 2, world, anyone",
        "world:anyone:c, 4, world, anyone",
        "world:anyone:d, 8, world, anyone",
        "world:anyone:a, 16, world, anyone",
        "digest:bob:hash=:cdrwa, 31, digest, bob:hash=",
        "ip:fe80::1/64:rw, 3, ip, fe80::1/64",
        "auth::all, 31, auth, ''"
    })
    void parsesRules(String text, int permissions, String scheme, String id) {
        assertThat(AccessRule.parse(text)).isEqualTo(new AccessRule(permissions, scheme, id));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 4, 8, 16, 31, 21})
    void parsesItsOwnText(int permissions) {
        AccessRule rule = new AccessRule(permissions, "digest", "a:b");
        assertThat(AccessRule.parse(rule.toString())).isEqualTo(rule);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "world", "world:anyone", ":x:r"})
    void refusesOtherFormats(String text) {
        assertThatThrownBy(() -> AccessRule.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is not scheme:id:permissions");
    }

    @Test
    void listsTheKnownPermissions() {
        assertThatThrownBy(() -> AccessRule.parse("world:anyone:rx"))
                .hasMessageContaining("\"rx\" are not permissions")
                .hasMessageContaining("a(dmin)");
    }
}
