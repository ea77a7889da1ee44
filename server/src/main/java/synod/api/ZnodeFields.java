package synod.api;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.kernel.Bytes;
import synod.tree.AccessControl;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Stat;
import synod.tree.ZnodeRow;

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

    /** Adds the data as {@code synod export} writes it. */
    static JsonObject withData(JsonObject object, @Nullable Bytes data) {
        if (data == null) {
            return object.with("data", null).with("encoding", null);
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(data.array(), data.offset(), data.length());
            return object.with(
                            "data",
                            StandardCharsets.UTF_8.newDecoder().decode(bytes).toString())
                    .with("encoding", "utf-8");
        } catch (CharacterCodingException binary) {
            return object.with("data", Base64.getEncoder().encodeToString(data.toArray()))
                    .with("encoding", "base64");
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
        if (Lifetime.isContainer(row.lifetime())) {
            return "container";
        }
        if (Lifetime.hasTtl(row.lifetime())) {
            return "ttl";
        }
        return row.isEphemeral() ? "ephemeral" : "persistent";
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
                    "the access list of " + Paths.text(row.path())
                            + " has hashes of passwords: a copy of it needs the permission admin");
        }
        return row.acl();
    }
}
