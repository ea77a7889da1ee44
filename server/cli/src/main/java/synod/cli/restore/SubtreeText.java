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
import synod.client.text.TypedText;
import synod.kernel.Bytes;
import synod.server.json.Json;
import synod.server.json.JsonReader;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/** Text form of a subtree: one JSON object per znode and line, with its path, data, access list and next sequence number. */
final class SubtreeText {
    /** The end of a sequential name. Higher numbers are more often times than counters. */
    private static final Pattern SEQUENTIAL = Pattern.compile("0000[0-9]{6}$");

    /** The last line of an export that has failed. */
    static final String INCOMPLETE = "{\"error\":\"the export is incomplete\"}";

    /** The end of an export whose process was killed. See {@link ExportOutput}. */
    private static final Pattern CUT_OFF = Pattern.compile(",\"sequence\":-?[0-9]+$");

    private SubtreeText() {}

    /** Returns the line of a znode. */
    static String line(String path, byte @Nullable [] data, List<AccessRule> acl, int sequence) {
        Map<String, @Nullable Object> object = JsonText.of(path);
        JsonText.putData(object, data);
        object.put("acl", acl.stream().map(AccessRule::toString).toList());
        object.put("sequence", sequence);
        return Json.compact(object);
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
     * Returns the znodes by path. The first one is the root of the subtree.
     *
     * @param name the name of the file, for messages
     * @throws UsageException if a line is wrong
     */
    static Map<String, SavedZnode> parse(String name, TypedText lines) throws IOException {
        Map<String, SavedZnode> znodes = new LinkedHashMap<>();
        int number = 0;
        for (String line = lines.nextLine(); line != null; line = lines.nextLine()) {
            number++;
            try {
                if (!line.isBlank()) {
                    add(object(line.strip()), znodes);
                }
            } catch (IllegalArgumentException | UsageException e) {
                throw new UsageException(name + ", line " + number + ": " + e.getMessage());
            }
        }
        if (znodes.isEmpty()) {
            throw new UsageException(name + " is empty: write it with synod export");
        }
        return znodes;
    }

    private static Map<String, @Nullable Object> object(String line) {
        String needed = ", but import needs one object on each line. Convert the file with ";
        if (line.equals(INCOMPLETE)
                || (!line.endsWith("}") && CUT_OFF.matcher(line).find())) {
            throw new UsageException("the export has failed here, so the file is incomplete: export it again");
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
            throw new UsageException("a znode needs path, data and acl, as synod export writes them");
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
        List<AccessRule> acl = rules.stream()
                .map(rule -> AccessRule.parse(String.valueOf(rule)))
                .toList();
        znodes.put(path, new SavedZnode(data(object), entries(acl), Lifetime.STAYS, sequence(object)));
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
        throw new UsageException("data must be a string with the encoding utf-8 or base64, or null");
    }
}
