package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.client.ServerErrorException;
import synod.tree.ErrorCode;

/** The messages for refused changes of rate limits. */
class LimitErrorsTest {
    private static ServerErrorException error(ErrorCode code, String path) {
        return new ServerErrorException(code.code(), path);
    }

    @Test
    void errorsNameTheFormatAndTheSuperUser() {
        assertThat(Explanation.ofLimit("set", error(ErrorCode.BAD_ARGUMENTS, "/synod/limits/default")))
                .contains("rate=N");
        assertThat(Explanation.ofLimit("create", error(ErrorCode.NO_AUTH, "/synod/limits")))
                .contains("super user");
    }

    @Test
    void readsAndOtherZnodesKeepTheirMessages() {
        assertThat(Explanation.ofLimit("get", error(ErrorCode.NO_AUTH, "/synod/limits/default")))
                .isNull();
        assertThat(Explanation.ofLimit("set", error(ErrorCode.NO_AUTH, "/synod/limitsOfMine")))
                .isNull();
    }
}
