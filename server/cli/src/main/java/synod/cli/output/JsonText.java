package synod.cli.output;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Event;
import synod.server.json.Json;
import synod.tree.Stat;

/**
 * Formats JSON for scripts, one object per line. Future versions may add members, but do not remove or rename them. Zxids
 * and session ids are strings with {@code 0x}, because some parsers cannot read integers of 64 bits. Times are milliseconds
 * since 1970.
 */
public final class JsonText {
    private JsonText() {}

    /** Creates an object whose first member is a path. */
    public static Map<String, @Nullable Object> of(String path) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("path", path);
        return object;
    }

    /** Formats a zxid or a session id. */
    public static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    public static Map<String, @Nullable Object> stat(Stat stat) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("czxid", hex(stat.czxid()));
        object.put("mzxid", hex(stat.mzxid()));
        object.put("pzxid", hex(stat.pzxid()));
        object.put("ctime", stat.ctime());
        object.put("mtime", stat.mtime());
        object.put("version", stat.version());
        object.put("cversion", stat.cversion());
        object.put("aversion", stat.aversion());
        object.put("ephemeralOwner", stat.ephemeralOwner() != 0 ? hex(stat.ephemeralOwner()) : null);
        object.put("dataLength", stat.dataLength());
        object.put("numChildren", stat.numChildren());
        return object;
    }

    /** Adds data as text or as base64, and the name of the encoding. */
    public static void putData(Map<String, @Nullable Object> object, byte @Nullable [] data) {
        if (data == null) {
            object.put("data", null);
            object.put("encoding", null);
            return;
        }
        String text = HumanText.text(data);
        object.put("data", text == null ? Base64.getEncoder().encodeToString(data) : text);
        object.put("encoding", text == null ? "base64" : "utf-8");
    }

    /** Formats data on one line: as text if it is text, otherwise its length. */
    public static String inline(byte[] data) {
        String text = HumanText.text(data);
        return text == null ? "(" + data.length + " bytes)" : HumanText.inline(text);
    }

    public static List<Map<String, @Nullable Object>> acl(List<AccessRule> list) {
        return list.stream().map(JsonText::acl).toList();
    }

    private static Map<String, @Nullable Object> acl(AccessRule rule) {
        Map<String, @Nullable Object> entry = new LinkedHashMap<>();
        entry.put("scheme", rule.scheme());
        entry.put("id", rule.id());
        entry.put("permissions", rule.letters());
        return entry;
    }

    public static String event(Event event) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("event", event.kind().apiName());
        object.put("path", event.path());
        object.put("zxid", event.zxid() < 0 ? null : hex(event.zxid()));
        return Json.compact(object);
    }
}
