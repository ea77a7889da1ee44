package synod.cli.restore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.internal.text.TypedText;
import synod.kernel.Bytes;
import synod.server.json.Json;
import synod.server.json.JsonReader;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * Text form of a subtree: one JSON object per znode and line, with its path, data, access list, next sequence number, and its kind unless
 * that is persistent. The first line announces an end mark, and the last line has it, with the number of znodes. Both are fields and not
 * lines of their own, so that a script can treat all lines alike.
 */
final class SubtreeText {
    /** The end of a sequential name. Higher numbers are more often times than counters. */
    private static final Pattern SEQUENTIAL = Pattern.compile("0000[0-9]{6}$");

    /** The last line of an export that has failed. */
    static final String INCOMPLETE = "{\"error\":\"the export is incomplete\"}";

    /** The end of an export whose process was killed. See {@link ExportOutput}. */
    private static final Pattern CUT_OFF = Pattern.compile(",\"sequence\":-?[0-9]+$");

    private static final long MAX_TTL_MILLIS = Lifetime.ttlMillis(-1);

    private static final String HAS_END_MARK = "hasEndMark";
    private static final String END_MARK = "endMark";
    private static final String HAS_KINDS = "hasKinds";

    /** The evidence in a file that it is complete. */
    enum Extent {
        /** It has as many znodes as its export. */
        WHOLE,
        /** It lacks the end mark that it announces. */
        CUT,
        /** It has no end mark, or lines were added or removed. */
        UNKNOWN
    }

    /**
     * The content of a file.
     *
     * @param znodes by path; the first one is the root of the subtree
     * @param hasKinds true if the znodes without a kind are known to be persistent
     * @param missing the number of znodes by which the file falls short of its end mark
     */
    record Content(Map<String, SavedZnode> znodes, Extent extent, boolean hasKinds, long missing) {}

    private SubtreeText() {}

    /** Returns the line of a znode. */
    static String line(String path, byte @Nullable [] data, List<AccessRule> acl, int sequence, long lifetime) {
        Map<String, @Nullable Object> object = JsonText.of(path);
        JsonText.putData(object, data);
        object.put("acl", acl.stream().map(AccessRule::toString).toList());
        object.put("sequence", sequence);
        if (Lifetime.isContainer(lifetime)) {
            object.put("kind", "container");
        } else if (Lifetime.hasTtl(lifetime)) {
            object.put("kind", "ttl");
            object.put("ttlMillis", Lifetime.ttlMillis(lifetime));
        }
        return Json.compact(object);
    }

    static String asFirst(String line) {
        return with(line, HAS_END_MARK, true);
    }

    static String asLast(String line, long znodes, boolean hasKinds) {
        return with(with(line, HAS_KINDS, hasKinds), END_MARK, znodes);
    }

    private static String with(String line, String field, Object value) {
        return line.substring(0, line.length() - 1) + ",\"" + field + "\":" + value + "}";
    }

    static AccessRule rule(Acl entry) {
        return new AccessRule(entry.perms(), text(entry.scheme()), text(entry.id()));
    }

    private static String text(@Nullable Bytes bytes) {
        return bytes == null ? "" : Paths.text(bytes);
    }

    static List<Acl> entries(List<AccessRule> rules) {
        return rules.equals(AccessRule.OPEN)
                ? Acl.OPEN
                : rules.stream()
                        .map(rule -> Acl.of(rule.permissions(), rule.scheme(), rule.id()))
                        .toList();
    }

    /**
     * Reads a file.
     *
     * @param name the name of the file, for messages
     * @throws UsageException if a line is wrong
     */
    static Content parse(String name, TypedText lines) throws IOException {
        Map<String, SavedZnode> znodes = new LinkedHashMap<>();
        boolean isAnnounced = false;
        Map<String, @Nullable Object> end = Map.of();
        int number = 0;
        for (String line = lines.nextLine(); line != null; line = lines.nextLine()) {
            number++;
            try {
                if (!line.isBlank()) {
                    Map<String, @Nullable Object> object = object(line.strip(), isAnnounced && end.isEmpty());
                    add(object, znodes);
                    isAnnounced |= Boolean.TRUE.equals(object.get(HAS_END_MARK));
                    end = object.containsKey(END_MARK) ? object : end;
                }
            } catch (IllegalArgumentException | UsageException e) {
                throw new UsageException(name + ", line " + number + ": " + e.getMessage());
            }
        }
        if (znodes.isEmpty()) {
            throw new UsageException(name + " is empty: write it with synod export");
        }
        boolean isWhole = isAnnounced && end.get(END_MARK) instanceof Long count && count == znodes.size();
        Extent extent = isWhole ? Extent.WHOLE : isAnnounced && end.isEmpty() ? Extent.CUT : Extent.UNKNOWN;
        long missing = end.get(END_MARK) instanceof Long count && count > znodes.size() ? count - znodes.size() : 0;
        return new Content(znodes, extent, Boolean.TRUE.equals(end.get(HAS_KINDS)), missing);
    }

    private static Map<String, @Nullable Object> object(String line, boolean isBeforeEndMark) {
        String needed = ", but import needs one object on each line. Convert the file with ";
        if (line.equals(INCOMPLETE)
                || (!line.endsWith("}")
                        && (isBeforeEndMark || CUT_OFF.matcher(line).find()))) {
            throw new UsageException("the export breaks off here, so the file is incomplete: export it again");
        }
        if (line.startsWith("[")) {
            throw new UsageException("this is a JSON array" + needed + "jq -c '.[]'");
        }
        if (line.equals("{")) {
            throw new UsageException("this JSON object has several lines" + needed + "jq -c .");
        }
        return JsonReader.parseAlone(line);
    }

    private static void add(Map<String, @Nullable Object> object, Map<String, SavedZnode> znodes) {
        if (!(object.get("path") instanceof String text)
                || !object.containsKey("data")
                || !(object.get("acl") instanceof List<?> rules)
                || rules.isEmpty()) {
            throw new UsageException(
                    "a znode needs path, data with its encoding, and acl, as synod export writes them");
        }
        String path = ShellPaths.checked(text);
        if (!isUnicode(path) || !Paths.isValid(Paths.of(path))) {
            throw new UsageException(
                    "the path has a character that servers refuse, such as a control character or an emoji");
        }
        if (znodes.containsKey(path)) {
            throw new UsageException(path + " occurs twice: remove one of its lines");
        }
        if (!znodes.isEmpty() && !znodes.containsKey(RestorePlan.parentOf(path))) {
            throw new UsageException("the parent of " + path + " must be in an earlier line");
        }
        List<Acl> acl = InheritedAcls.withMarkLast(entries(rules.stream()
                .map(rule -> AccessRule.parse(String.valueOf(rule)))
                .toList()));
        znodes.put(path, new SavedZnode(data(object), acl, lifetime(object), sequence(object)));
        Matcher name = SEQUENTIAL.matcher(path);
        if (!object.containsKey("sequence") && name.find()) {
            // Without counters in the file, the next name must at least follow the saved ones.
            int next = Integer.parseInt(name.group()) + 1;
            znodes.computeIfPresent(
                    RestorePlan.parentOf(path),
                    (key, parent) -> new SavedZnode(
                            parent.data(), parent.acl(), parent.lifetime(), Math.max(next, parent.sequence())));
        }
    }

    /** JSON can escape half of a surrogate pair, which Java would encode as a question mark. */
    private static boolean isUnicode(String text) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    private static long lifetime(Map<String, @Nullable Object> object) {
        Object kind = object.getOrDefault("kind", "persistent");
        if ("ttl".equals(kind)) {
            if (object.get("ttlMillis") instanceof Long millis && millis > 0 && millis <= MAX_TTL_MILLIS) {
                return Lifetime.of(CreateMode.PERSISTENT_WITH_TTL, 0, millis);
            }
            throw new UsageException("the kind ttl needs ttlMillis, from 1 to " + MAX_TTL_MILLIS);
        }
        if ("container".equals(kind)) {
            return Lifetime.CONTAINER;
        }
        if ("persistent".equals(kind)) {
            return Lifetime.STAYS;
        }
        throw new UsageException("kind must be persistent, container or ttl");
    }

    private static int sequence(Map<String, @Nullable Object> object) {
        if (object.getOrDefault("sequence", 0L) instanceof Long number && number == number.intValue()) {
            return number.intValue();
        }
        throw new UsageException("sequence must be a whole number of 32 bits");
    }

    private static @Nullable Bytes data(Map<String, @Nullable Object> object) {
        Object data = object.get("data");
        Object encoding = object.get("encoding");
        if (data == null) {
            return null;
        }
        if (data instanceof String text && "utf-8".equals(encoding)) {
            if (!isUnicode(text)) {
                throw new UsageException(
                        "data has half of a surrogate pair, which UTF-8 cannot store: use the encoding base64");
            }
            return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
        }
        if (data instanceof String text && "base64".equals(encoding)) {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        }
        throw new UsageException("data must be null, or a string beside the field encoding, which is utf-8 or base64");
    }
}
