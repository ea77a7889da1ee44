package synod.cli.container;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;

/** The commands of {@code zkCli.sh} for quotas, which are znodes below {@code /zookeeper/quota}. */
record ZkCliQuotas(ZkCliZnodes znodes) {
    private static final String ROOT = "/zookeeper/quota";
    private static final String LIMITS = "/zookeeper_limits";
    private static final String STATS = "/zookeeper_stats";
    private static final Map<String, String> FIELDS =
            Map.of("n", "count", "b", "bytes", "N", "countHardLimit", "B", "byteHardLimit");

    void set(ZkCliArguments arguments) throws InterruptedException {
        String path = arguments.path();
        String option = option(arguments);
        if (option == null) {
            throw arguments.wrongUse();
        }
        String limit = String.valueOf(arguments.option(option));
        // ZooKeeper's client ends with code 0 after these two mistakes.
        if (path.startsWith(ROOT)) {
            znodes.err().println("cannot set a quota under the path: " + ROOT);
            return;
        }
        if (!limit.matches(option.equalsIgnoreCase("n") ? "0*[1-9][0-9]{0,9}" : "[0-9]{1,18}")) {
            znodes.err().println("a quota needs at least 1 znode or at least 0 bytes, not " + limit);
            return;
        }
        if (!exists(path)) {
            throw new ZkCliException(path + " does not exist.");
        }
        refuseNested(path);
        boolean isNew = !exists(ROOT + path + LIMITS);
        Map<String, String> limits = isNew ? parse("byteHardLimit=-1;countHardLimit=-1") : read(ROOT + path + LIMITS);
        limits.put(FIELDS.get(option), Long.toString(Long.parseLong(limit)));
        if (isNew) {
            createWithParents(ROOT + path + LIMITS, bytes(limits));
            createWithParents(ROOT + path + STATS, bytes(parse("count=0,bytes=0")));
        } else {
            znodes.client().call(Call.set(ROOT + path + LIMITS, bytes(limits), -1));
        }
        Map<String, String> used = read(ROOT + path + STATS);
        String unit = option.equalsIgnoreCase("n") ? "count" : "bytes";
        if (Long.parseLong(used.getOrDefault(unit, "0")) > Long.parseLong(limit)) {
            znodes.out()
                    .println("[Warning]: the " + unit + " quota you create is less than the existing " + unit + ":"
                            + used.get(unit));
        }
    }

    private void refuseNested(String path) throws InterruptedException {
        for (String above = parent(path); !above.isEmpty(); above = parent(above)) {
            if (exists(ROOT + above + LIMITS)) {
                throw new ZkCliException(path + " has a parent " + above + " which has a quota");
            }
        }
        if (exists(ROOT + path)) {
            znodes.walk(ROOT + path, false, below -> {
                if (below.endsWith(LIMITS) && !below.equals(ROOT + path + LIMITS)) {
                    throw new ZkCliException(
                            path + " has a child " + parent(below).substring(ROOT.length()) + " which has a quota");
                }
            });
        }
    }

    void list(ZkCliArguments arguments) throws InterruptedException {
        String path = arguments.path();
        znodes.err().println("absolute path is " + ROOT + path + LIMITS);
        if (exists(ROOT + path + LIMITS) && exists(ROOT + path + STATS)) {
            znodes.out().println("Output quota for " + path + " " + text(read(ROOT + path + LIMITS)));
            znodes.out().println("Output stat for " + path + " " + text(read(ROOT + path + STATS)));
        } else {
            znodes.err().println("quota for " + path + " does not exist.");
        }
    }

    void delete(ZkCliArguments arguments) throws InterruptedException {
        String folder = ROOT + arguments.path();
        String option = option(arguments);
        if (!exists(folder + LIMITS)) {
            znodes.out().println("Quota does not exist for " + arguments.path());
        } else if (option != null) {
            Map<String, String> limits = read(folder + LIMITS);
            limits.put(FIELDS.get(option), "-1");
            znodes.client().call(Call.set(folder + LIMITS, bytes(limits), -1));
        } else {
            for (String child : znodes.children(folder, false)) {
                znodes.client().call(Call.delete(child, -1));
            }
            while (!folder.equals(ROOT) && znodes.children(folder, false).isEmpty()) {
                znodes.client().call(Call.delete(folder, -1));
                folder = parent(folder);
            }
        }
    }

    /** Returns the option that names a limit, or null. */
    private static @Nullable String option(ZkCliArguments arguments) {
        List<String> given = FIELDS.keySet().stream().filter(arguments::has).toList();
        if (given.size() > 1) {
            throw arguments.wrongUse();
        }
        return given.isEmpty() ? null : given.get(0);
    }

    private void createWithParents(String path, byte @Nullable [] data) throws InterruptedException {
        if (!exists(path)) {
            createWithParents(parent(path), null);
            znodes.client().call(Call.createWithoutStat(path, data, AccessRule.OPEN));
        }
    }

    private boolean exists(String path) throws InterruptedException {
        try {
            znodes.client().call(Call.exists(path));
            return true;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
            return false;
        }
    }

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private Map<String, String> read(String path) throws InterruptedException {
        return parse(ScriptSession.text(znodes.client().call(Call.data(path, false))));
    }

    private static Map<String, String> parse(String text) {
        Map<String, String> fields = new TreeMap<>(Map.of("count", "-1", "bytes", "-1"));
        for (String field : text.split("[,;]", -1)) {
            String[] parts = field.split("=", -1);
            if (parts.length > 1) {
                fields.put(parts[0], parts[1]);
            }
        }
        return fields;
    }

    /** Old servers know only the first two fields, and stop at the sign after them. */
    private static String text(Map<String, String> fields) {
        StringBuilder others = new StringBuilder();
        fields.forEach((name, value) -> {
            if (!name.equals("count") && !name.equals("bytes")) {
                others.append(";" + name + "=" + value);
            }
        });
        return "count=" + fields.get("count") + ",bytes=" + fields.get("bytes")
                + (others.isEmpty() ? "" : "=" + others);
    }

    private static byte[] bytes(Map<String, String> fields) {
        return text(fields).getBytes(StandardCharsets.UTF_8);
    }
}
