package synod.cli.znodes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.CreateOptions;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeExport;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Stat;

/** The znodes of a backup at and below one path, without ephemeral ones. Each parent comes before its children. */
final class SavedTree implements TreeExport.Sink {
    /** Znode to restore. */
    record Znode(@Nullable Bytes content, List<AccessRule> acl, CreateOptions options) {
        int length() {
            return content == null ? 0 : content.length();
        }

        byte @Nullable [] data() {
            return content == null ? null : content.toArray();
        }
    }

    private final String root;
    private final Map<Long, List<AccessRule>> lists = new HashMap<>();
    private final Map<String, Znode> znodes = new LinkedHashMap<>();

    private SavedTree(String root) {
        this.root = root;
    }

    /** Returns the znodes by path. */
    static Map<String, Znode> of(Tree tree, String root) {
        SavedTree saved = new SavedTree(root);
        saved.lists.put(TreeExport.OPEN_LIST, AccessRule.OPEN);
        TreeExport.write(tree, saved);
        return saved.znodes;
    }

    private static String text(@Nullable Bytes bytes) {
        return bytes == null ? "" : new String(bytes.toArray(), StandardCharsets.UTF_8);
    }

    @Override
    public void onAccessList(long number, List<Acl> list) {
        List<AccessRule> rules = new ArrayList<>();
        for (Acl entry : list) {
            rules.add(new AccessRule(entry.perms(), text(entry.scheme()), text(entry.id())));
        }
        lists.put(number, rules);
    }

    @Override
    public void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime) {
        String name = text(path);
        boolean isInside = name.equals(root) || name.startsWith(root + "/");
        if (isInside && !Lifetime.isSession(lifetime)) {
            boolean isContainer = Lifetime.isContainer(lifetime);
            long ttl = Lifetime.hasTtl(lifetime) ? Lifetime.ttlMillis(lifetime) : 0;
            znodes.put(
                    name,
                    new Znode(
                            data,
                            lists.getOrDefault(list, AccessRule.OPEN),
                            new CreateOptions(false, false, isContainer, ttl)));
        }
    }
}
