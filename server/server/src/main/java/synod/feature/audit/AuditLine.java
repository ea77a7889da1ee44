package synod.feature.audit;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.json.Json;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.tree.LimitPaths;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Reply;
import synod.tree.Request;

/** One line of the audit log. Its keys and their order are those of ZooKeeper. */
final class AuditLine {
    private static final String PERMISSIONS = "cdrwa";
    private static final String HEAD_END = " audit: ";
    private static final int[] BITS = {Acl.CREATE, Acl.DELETE, Acl.READ, Acl.WRITE, Acl.ADMIN};

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss,SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

    private final Map<String, String> fields = new LinkedHashMap<>();

    /** Adds a field, unless its value is null. Line breaks and tabs are removed, so that a value cannot forge a line. */
    AuditLine with(String key, @Nullable String value) {
        if (value != null) {
            fields.put(key, value.replaceAll("[\\p{Cntrl}\u2028\u2029]", ""));
        }
        return this;
    }

    /** Returns the lines for a write: one, or one for each part of a successful multi. */
    static List<AuditLine> of(ClientNote.Audited write) {
        List<AuditLine> lines = new ArrayList<>();
        if (write.request() instanceof Request.Multi multi) {
            if (write.reply() instanceof Reply.Multi results && !isFailed(results)) {
                for (int i = 0; i < multi.parts().size(); i++) {
                    add(lines, write, multi.parts().get(i), results.results().get(i));
                }
            } else {
                lines.add(begin(write).with("operation", "multiOperation").with("result", "failure"));
            }
        } else {
            add(lines, write, write.request(), write.reply());
        }
        return lines;
    }

    private static boolean isFailed(Reply.Multi results) {
        return results.results().stream().anyMatch(result -> result instanceof Reply.Failed);
    }

    static AuditLine of(ClientNote.AuditedCall call) {
        AuditLine line = begin(call.session(), call.identities()).with("operation", call.operation());
        call.details().forEach(detail -> line.with(detail.getKey(), detail.getValue()));
        return line.with("result", call.result().name().toLowerCase(Locale.ROOT));
    }

    private static AuditLine begin(ClientNote.Audited write) {
        return begin(write.session(), write.identities());
    }

    private static AuditLine begin(long session, List<Identity> identities) {
        return new AuditLine()
                .with("session", "0x" + Long.toHexString(session))
                .with("user", users(identities))
                .with(
                        "ip",
                        identities.isEmpty() ? null : text(identities.getFirst().id()));
    }

    private static void add(List<AuditLine> lines, ClientNote.Audited write, Request request, Reply reply) {
        String result = reply instanceof Reply.Failed ? "failure" : "success";
        if (reply instanceof Reply.Unchanged) {
            result = "unchanged";
        }
        switch (request) {
            case Request.Create create -> {
                Bytes path = reply instanceof Reply.Created created ? created.path() : create.path();
                lines.add(begin(write)
                        .with("operation", "create")
                        .with("znode", path(path))
                        .with("znode_type", type(create.mode()))
                        .with("result", result));
            }
            case Request.CreateIfMissing createIfMissing -> add(lines, write, createIfMissing.create(), reply);
            case Request.Delete _, Request.TryDelete _ ->
                lines.add(line(write, "delete", request.path(), null, result));
            case Request.DeleteRecursive _ -> lines.add(line(write, "deleteRecursive", request.path(), null, result));
            case Request.SetData setData -> lines.add(line(write, "setData", setData.path(), null, result));
            case Request.SetAcl set -> lines.add(line(write, "setAcl", set.path(), acl(set.acl()), result));
            // A check changes nothing, and a multi has no multi inside.
            case Request.Check _, Request.CheckMissing _, Request.CheckStat _, Request.Multi _ -> {}
        }
    }

    private static AuditLine line(
            ClientNote.Audited write, String operation, Bytes path, @Nullable String acl, String result) {
        return begin(write)
                .with("operation", operation)
                .with("znode", path(path))
                .with("acl", acl)
                .with("result", result);
    }

    /** Returns the names of all identities, without hashes of passwords. */
    private static String users(List<Identity> identities) {
        List<String> names = new ArrayList<>();
        for (Identity identity : identities) {
            String name = text(identity.id());
            switch (text(identity.scheme())) {
                // The other identities of the same client say who it is.
                case "super", Identity.ANY_SASL -> {}
                case "digest" -> names.add(name.substring(0, Math.max(0, name.indexOf(':'))));
                default -> names.add(name);
            }
        }
        return String.join(",", names);
    }

    private static String type(CreateMode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    /** Returns an access list as ZooKeeper writes it, but without hashes of passwords. */
    private static String acl(List<Acl> acl) {
        StringBuilder out = new StringBuilder();
        for (Acl entry : acl) {
            String scheme = entry.scheme() == null ? "" : text(entry.scheme());
            String id = entry.id() == null ? "" : text(entry.id());
            boolean hasHash = scheme.equals("digest") && id.indexOf(':') >= 0;
            out.append(scheme).append(':').append(hasHash ? id.substring(0, id.indexOf(':')) : id);
            out.append(':');
            for (int i = 0; i < BITS.length; i++) {
                if ((entry.perms() & BITS[i]) != 0) {
                    out.append(PERMISSIONS.charAt(i));
                }
            }
        }
        return out.toString();
    }

    private static String path(Bytes path) {
        return LimitPaths.withoutHash(text(path));
    }

    static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.UTF_8);
    }

    /** Returns the line in ZooKeeper's format, without its time. */
    String text() {
        StringJoiner out = new StringJoiner("\t");
        fields.forEach((key, value) -> out.add(key + '=' + value));
        return out.toString();
    }

    /** Returns a result of {@link #write} without the time and the level that a logger adds itself. JSON stays complete. */
    static String withoutHead(String line, AuditSettings.Format format) {
        return format == AuditSettings.Format.TEXT ? line.substring(line.indexOf(HEAD_END) + HEAD_END.length()) : line;
    }

    /** Returns true if a result of {@link #write} reports a failure. The result is the last field of every line. */
    static boolean isFailure(String line, AuditSettings.Format format) {
        return line.endsWith(format == AuditSettings.Format.TEXT ? "\tresult=failure" : "\"failure\"}");
    }

    /** Returns the line with its time, in milliseconds since 1970. */
    String write(AuditSettings.Format format, long wallMillis) {
        Instant time = Instant.ofEpochMilli(wallMillis);
        if (format == AuditSettings.Format.TEXT) {
            String level = "failure".equals(fields.get("result")) ? " ERROR" : " INFO";
            return TIME.format(time) + level + HEAD_END + text();
        }
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("time", time);
        object.putAll(fields);
        return Json.compact(object);
    }
}
