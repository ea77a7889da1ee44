package synod.cli.znodes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.RateLimit;
import synod.service.zookeeper.tree.LimitPaths;
import synod.tree.Paths;

/** Reads and writes the znodes of {@link LimitPaths}. A target is {@link #DEFAULT}, the path of a subtree, or the name of a client. */
record RateLimitZnodes(Client client) {
    static final String DEFAULT = "default";

    private static final String PRINCIPALS = Paths.text(LimitPaths.PRINCIPALS);
    private static final String SUBTREES = Paths.text(LimitPaths.SUBTREES);
    private static final List<AccessRule> READABLE = List.of(AccessRule.parse("world:anyone:r"));

    /** @param fields only those that the limit sets, because a client takes the others from the default */
    record Entry(String target, Map<String, String> fields) {}

    private static String znode(String target) {
        if (target.equals(DEFAULT)) {
            return Paths.text(LimitPaths.DEFAULT);
        }
        return target.startsWith("/")
                ? SUBTREES + "/" + LimitPaths.encode(target.substring(1))
                : PRINCIPALS + "/" + LimitPaths.encode(target);
    }

    List<Entry> all() throws InterruptedException {
        List<String> targets = new ArrayList<>(List.of(DEFAULT));
        for (String parent : List.of(PRINCIPALS, SUBTREES)) {
            List<String> names = client.call(Call.childNames(parent))
                    .map(Call.Children::names)
                    .orElse(List.of());
            for (String name : names.stream().sorted().toList()) {
                // Imported data can contain names that no server has checked. They have no effect.
                Bytes decoded = LimitPaths.decode(Paths.of(name));
                if (decoded != null) {
                    targets.add((parent.equals(SUBTREES) ? "/" : "") + Paths.text(decoded));
                }
            }
        }
        List<Entry> entries = new ArrayList<>();
        for (String target : targets) {
            find(target).ifPresent(entries::add);
        }
        return entries;
    }

    Optional<Entry> find(String target) throws InterruptedException {
        return client.call(Call.read(znode(target))).map(data -> new Entry(target, fields(data)));
    }

    private static Map<String, String> fields(Call.Data znode) {
        Map<String, String> fields = new LinkedHashMap<>();
        byte[] data = znode.data();
        for (String field : new String(data == null ? new byte[0] : data, StandardCharsets.UTF_8).split("\\s+", -1)) {
            String[] parts = field.split("=", 2);
            if (parts.length == 2) {
                fields.put(parts[0], parts[1]);
            }
        }
        return fields;
    }

    /** Creates or changes a limit. It fails if another client changes the limit meanwhile. */
    Entry set(String target, Consumer<Map<String, String>> change) throws InterruptedException {
        String znode = znode(target);
        Optional<Call.Data> old = client.call(Call.read(znode));
        Map<String, String> fields = old.map(RateLimitZnodes::fields).orElseGet(LinkedHashMap::new);
        change.accept(fields);
        if (fields.isEmpty()) {
            throw new UsageException("the limit would have no field left: use remove");
        }
        byte[] data = fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining(" "))
                .getBytes(StandardCharsets.UTF_8);
        if (RateLimit.parse(Bytes.wrap(data)) == null) {
            throw new UsageException(
                    "a value is out of range: --rate and --burst take 0 to 10,000,000, --weight 1 to 100,"
                            + " --refusal wait, code or close, and the others 0 to 999,999,999");
        }
        if (old.isPresent()) {
            client.call(Call.set(znode, data, old.get().stat().version()));
        } else {
            create(znode, data);
        }
        return new Entry(target, fields);
    }

    /** With one multi, a refused user leaves no parent behind. */
    private void create(String znode, byte[] data) throws InterruptedException {
        List<Call<?>> parts = new ArrayList<>(List.of(Call.createWithoutStat(znode, data, READABLE)));
        for (String parent = ShellPaths.parent(znode); isMissing(parent); parent = ShellPaths.parent(parent)) {
            parts.addFirst(Call.createWithoutStat(parent, new byte[0], READABLE));
        }
        client.call(Call.multi(parts));
    }

    private boolean isMissing(String path) throws InterruptedException {
        return !path.equals("/") && client.call(Call.stat(path)).isEmpty();
    }

    void remove(String target) throws InterruptedException {
        client.call(Call.delete(znode(target)));
    }
}
