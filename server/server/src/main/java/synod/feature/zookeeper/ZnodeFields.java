package synod.feature.zookeeper;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.kernel.Bytes;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Stat;

/** The JSON of the parts of a znode. */
final class ZnodeFields {
    private ZnodeFields() {}

    /** Returns the last segment of a path. */
    static Bytes name(Bytes path) {
        int start = path.length();
        while (start > 0 && path.at(start - 1) != '/') {
            start--;
        }
        return path.slice(start, path.length() - start);
    }

    static int length(@Nullable Bytes data) {
        return data == null ? 0 : data.length();
    }

    /** Returns the data of a znode. The thread that writes the JSON converts it. */
    static Supplier<JsonObject> value(@Nullable Bytes data) {
        return () -> withData(new JsonObject(), data).with("length", length(data));
    }

    /** Adds the data in the form that {@code synod import} reads. */
    static JsonObject withData(JsonObject object, @Nullable Bytes data) {
        if (data == null) {
            return object.with("data", null).with("encoding", null);
        }
        String text = plainText(data);
        return object.with("data", text == null ? Base64.getEncoder().encodeToString(data.toArray()) : text)
                .with("encoding", text == null ? "base64" : "utf-8");
    }

    /** Returns null unless the data is UTF-8 without control characters. JSON needs six bytes for each of those. */
    private static @Nullable String plainText(Bytes data) {
        for (int i = 0; i < data.length(); i++) {
            int c = data.at(i) & 0xff;
            if (c == 0x7f || (c < ' ' && c != '\t' && c != '\r' && c != '\n')) {
                return null;
            }
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(data.array(), data.offset(), data.length());
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }

    static JsonObject stat(Stat stat) {
        return JsonObject.of("czxid", JsonObject.hex(stat.czxid()))
                .with("mzxid", JsonObject.hex(stat.mzxid()))
                .with("pzxid", JsonObject.hex(stat.pzxid()))
                .with("ctime", stat.ctime())
                .with("mtime", stat.mtime())
                .with("version", stat.version())
                .with("cversion", stat.cversion())
                .with("aversion", stat.aversion())
                .with("ephemeralOwner", stat.ephemeralOwner() == 0 ? null : JsonObject.hex(stat.ephemeralOwner()))
                .with("dataLength", stat.dataLength())
                .with("numChildren", stat.numChildren());
    }

    static String kind(ZnodeRow row) {
        return kind(row.lifetime());
    }

    static String kind(long lifetime) {
        if (Lifetime.isContainer(lifetime)) {
            return "container";
        }
        if (Lifetime.hasTtl(lifetime)) {
            return "ttl";
        }
        return Lifetime.isSession(lifetime) ? "ephemeral" : "persistent";
    }

    /** Returns an access list as a client with these identities gets it. */
    static List<String> acl(List<Acl> acl, ApiCaller caller) {
        return AccessControl.shown(acl, caller.identities()).stream()
                .map(entry -> new AccessRule(entry.perms(), text(entry.scheme()), text(entry.id())).toString())
                .toList();
    }

    private static String text(@Nullable Bytes bytes) {
        return bytes == null ? "" : Paths.text(bytes);
    }

    /** Returns an access list for a copy. With hidden hashes, the copy would lock out the owners. */
    static List<Acl> completeAcl(ZnodeRow row, ApiCaller caller) {
        if (!AccessControl.shown(row.acl(), caller.identities()).equals(row.acl())) {
            throw new ApiException(
                    ApiException.FORBIDDEN,
                    "no_auth",
                    "the ACL of " + Paths.text(row.path())
                            + " has hashes of passwords: a copy of it needs the permission admin");
        }
        return row.acl();
    }
}
