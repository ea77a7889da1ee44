package synod.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import synod.client.AccessRule;
import synod.client.Event;
import synod.server.json.Json;
import synod.tree.Stat;

/** JSON objects that scripts depend on. Changes break existing scripts. */
final class JsonTextTest {
    private static final Stat STAT = new Stat(0x100000001L, 0x100000002L, 1000, 2000, 3, 4, 5, 0, 6, 7, 0x100000003L);

    @Test
    void formatsStats() {
        assertThat(Json.compact(JsonText.stat(STAT)))
                .isEqualTo(
                        "{\"czxid\":\"0x100000001\",\"mzxid\":\"0x100000002\",\"pzxid\":\"0x100000003\",\"ctime\":1000,"
                                + "\"mtime\":2000,\"version\":3,\"cversion\":4,\"aversion\":5,\"ephemeralOwner\":null,"
                                + "\"dataLength\":6,\"numChildren\":7}");
    }

    /** Every owner except 0 is a session. */
    @Test
    void formatsOwnersOfEphemeralZnodes() {
        assertThat(owner(0)).contains("\"ephemeralOwner\":null");
        assertThat(owner(0x118aaL)).contains("\"ephemeralOwner\":\"0x118aa\"");
        assertThat(owner(0xff00_0000_0000_ea60L)).contains("\"ephemeralOwner\":\"0xff0000000000ea60\"");
    }

    private static String owner(long owner) {
        return Json.compact(JsonText.stat(new Stat(1, 1, 0, 0, 0, 0, 0, owner, 0, 0, 1)));
    }

    @Test
    void addsTheEncodingOfData() {
        assertThat(data("grüß\n\"dich\"".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("{\"path\":\"/a\",\"data\":\"grüß\\n\\\"dich\\\"\",\"encoding\":\"utf-8\"}");
        assertThat(data(new byte[] {(byte) 0xff, 0}))
                .isEqualTo("{\"path\":\"/a\",\"data\":\"/wA=\",\"encoding\":\"base64\"}");
        assertThat(data(new byte[0])).isEqualTo("{\"path\":\"/a\",\"data\":\"\",\"encoding\":\"utf-8\"}");
        assertThat(data(null)).isEqualTo("{\"path\":\"/a\",\"data\":null,\"encoding\":null}");
    }

    private static String data(byte @Nullable [] data) {
        Map<String, @Nullable Object> object = JsonText.of("/a");
        JsonText.putData(object, data);
        return Json.compact(object);
    }

    @Test
    void formatsAccessLists() {
        Map<String, @Nullable Object> object = JsonText.of("/a");
        object.put(
                "acl",
                JsonText.acl(List.of(new AccessRule(31, "digest", "b:c"), new AccessRule(1, "world", "anyone"))));
        assertThat(Json.compact(object))
                .isEqualTo("{\"path\":\"/a\",\"acl\":[{\"scheme\":\"digest\",\"id\":\"b:c\",\"permissions\":\"cdrwa\"},"
                        + "{\"scheme\":\"world\",\"id\":\"anyone\",\"permissions\":\"r\"}]}");
    }

    @Test
    void formatsEvents() {
        assertThat(JsonText.event(new Event(Event.Kind.CHILDREN_CHANGED, "/a", 31)))
                .isEqualTo("{\"event\":\"NodeChildrenChanged\",\"path\":\"/a\",\"zxid\":\"0x1f\"}");
        assertThat(JsonText.event(new Event(Event.Kind.DELETED, "/a", -1)))
                .isEqualTo("{\"event\":\"NodeDeleted\",\"path\":\"/a\",\"zxid\":null}");
    }
}
