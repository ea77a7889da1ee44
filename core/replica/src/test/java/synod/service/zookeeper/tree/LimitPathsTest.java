package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.access.Caller;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;

/** The limits that each feature level accepts. */
class LimitPathsTest {
    private static ErrorCode check(String place, String text, int featureLevel) {
        Caller operator = new Caller(1, List.of(Identity.of("super", "")), false, featureLevel);
        return LimitPaths.check(Paths.of("/synod/limits/" + place), Paths.of(text), operator);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip:10.0.0.7",
                "ip:0:0:0:0:0:0:0:1",
                "ip:2001:db8:0:0:0:0:0:ff",
                "digest:ann",
                "digest:super:D%2FInIHSb7yEEbrWz8b9l71RjZJU=",
                "sasl:billing%2Fhost@EXAMPLE.COM",
                "x509:CN=billing,O=Example"
            })
    void acceptsNamesThatAClientCanHave(String name) {
        assertThat(check("principal/" + name, "rate=1", FeatureLevel.SECOND)).isEqualTo(ErrorCode.OK);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ann",
                "user:ann",
                "world:anyone",
                "ip:localhost",
                "ip:10.0.0.0%2F8",
                "ip:10.0.0.256",
                "ip:10.0.0.07",
                "ip:::1",
                "digest:",
                "digest:ann:secret",
                "sasl:",
                "x509:billing"
            })
    void refusesOtherNamesFromTheSecondLevelOn(String name) {
        assertThat(check("principal/" + name, "rate=1", FeatureLevel.FIRST)).isEqualTo(ErrorCode.OK);
        assertThat(check("principal/" + name, "rate=1", FeatureLevel.SECOND)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    }

    @ParameterizedTest
    @CsvSource({
        "default, bytes=0, OK",
        "default, sessions=5, OK",
        "principal/sasl:b, watches=5, OK",
        "subtree/a, bytes=5, OK",
        "subtree/a, sessions=5, BAD_ARGUMENTS",
        "subtree/a, watches=5, BAD_ARGUMENTS",
        "default, bytes=1MB, BAD_ARGUMENTS"
    })
    void theFieldsForBytesSessionsAndWatchesNeedTheSecondLevel(String place, String text, ErrorCode result) {
        assertThat(check(place, text, FeatureLevel.FIRST)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(check(place, text, FeatureLevel.SECOND)).isEqualTo(result);
    }

    @Test
    void hashThatAnEarlierLevelHasPublishedIsFound() {
        Tree tree = new Tree();
        Caller operator = new Caller(Caller.NO_SESSION, List.of(Identity.of("super", "")), false, FeatureLevel.SIXTH);
        String limit = "/synod/limits/principal/digest:ann:BlaXQW8SjRO9jKNKCkRKL1RPwlw=";
        long zxid = 0;
        for (String path : List.of("/synod", "/synod/limits", "/synod/limits/principal", limit)) {
            assertThat(LimitSecrets.publishesHash(tree)).isFalse();
            Request create =
                    new Request.Create(Paths.of(path), Paths.of("rate=5"), Acl.OPEN, CreateMode.PERSISTENT, false);
            tree.execute(create, operator, ++zxid, 0, new Changes());
        }
        assertThat(LimitSecrets.publishesHash(tree)).isTrue();

        tree.execute(LimitSecrets.closings(tree).getFirst(), operator, ++zxid, 0, new Changes());

        assertThat(LimitSecrets.closings(tree)).extracting(Request.SetAcl::path).containsExactly(Paths.of(limit));
        assertThat(LimitSecrets.publishesHash(tree))
                .as("watch events still have the name")
                .isTrue();
    }
}
