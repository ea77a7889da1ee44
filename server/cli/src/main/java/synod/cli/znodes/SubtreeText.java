package synod.cli.znodes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.client.UsageException;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.CreateOptions;
import synod.client.text.TypedText;
import synod.kernel.Bytes;
import synod.kernel.Json;

/** Text form of a subtree: one JSON object per znode and line, with its path, data and access list. */
final class SubtreeText {
    private SubtreeText() {}

    /** Returns the line of a znode. */
    static String line(String path, byte @Nullable [] data, List<AccessRule> acl) {
        Map<String, @Nullable Object> object = JsonText.of(path);
        JsonText.putData(object, data);
        object.put("acl", acl.stream().map(AccessRule::toString).toList());
        return Json.compact(object);
    }

    /**
     * Returns the znodes by path. The first one is the root of the subtree.
     *
     * @param name the name of the file, for messages
     * @throws UsageException if a line is wrong
     */
    static Map<String, SavedTree.Znode> parse(String name, TypedText lines) throws IOException {
        Map<String, SavedTree.Znode> znodes = new LinkedHashMap<>();
        int number = 0;
        for (String line = lines.nextLine(); line != null; line = lines.nextLine()) {
            number++;
            try {
                if (!line.isBlank()) {
                    add(JsonText.parse(line), znodes);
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

    private static void add(Map<String, @Nullable Object> object, Map<String, SavedTree.Znode> znodes) {
        if (!(object.get("path") instanceof String text)
                || !object.containsKey("data")
                || !(object.get("acl") instanceof List<?> rules)
                || rules.isEmpty()) {
            throw new UsageException("a znode needs path, data and acl, as synod export writes them");
        }
        String path = SubtreeUpdate.checkedRoot(text);
        if (!znodes.isEmpty() && !znodes.containsKey(path.substring(0, path.lastIndexOf('/')))) {
            throw new UsageException("the parent of " + path + " must be in an earlier line");
        }
        List<AccessRule> acl = rules.stream()
                .map(rule -> AccessRule.parse(String.valueOf(rule)))
                .toList();
        if (znodes.put(path, new SavedTree.Znode(data(object), acl, CreateOptions.PERSISTENT)) != null) {
            throw new UsageException(path + " occurs twice: remove one of its lines");
        }
    }

    private static @Nullable Bytes data(Map<String, @Nullable Object> object) {
        Object data = object.get("data");
        Object encoding = object.get("encoding");
        if (data == null) {
            return null;
        }
        if (data instanceof String text && "utf-8".equals(encoding)) {
            return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
        }
        if (data instanceof String text && "base64".equals(encoding)) {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        }
        throw new UsageException("data must be a string with the encoding utf-8 or base64, or null");
    }
}
