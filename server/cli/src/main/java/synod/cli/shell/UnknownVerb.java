package synod.cli.shell;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;
import synod.server.config.EditDistance;

/** Error messages for unknown commands. They suggest the right command for a name of ZooKeeper's shell, or for a misspelling. */
public final class UnknownVerb {
    private static final int MAX_WRONG_LETTERS = 2;

    /** Commands of ZooKeeper's shell or of Unix that have another name here, each with the line to use. */
    private static final Map<String, String> EQUIVALENTS = equivalents();

    /** Commands of ZooKeeper's shell without an equivalent, each with an explanation. */
    private static final Map<String, String> EXPLANATIONS = explanations();

    private UnknownVerb() {}

    private static Map<String, String> equivalents() {
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.put("getAcl", "acl PATH");
        all.put("setAcl", "acl PATH SCHEME:ID:PERMISSIONS");
        all.put("deleteall", "delete --recursive PATH");
        all.put("rmr", "delete --recursive PATH");
        all.put("rm", "delete PATH");
        all.put("rmdir", "delete PATH");
        all.put("ls2", "ls -l PATH");
        all.put("getEphemerals", "ephemerals");
        all.put("getAllChildrenNumber", "count PATH");
        all.put("addWatch", "watch --recursive PATH");
        all.put("config", "get /zookeeper/config");
        all.put("setquota", "quota set PATH --count N --bytes N");
        all.put("listquota", "quota list PATH");
        all.put("delquota", "quota remove PATH");
        return all;
    }

    private static Map<String, String> explanations() {
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.put("addauth", "use --auth SCHEME:DATA, or addauth in synod shell");
        all.put("cd", "it works only in synod shell");
        all.put("pwd", "after cd, the prompt of synod shell shows the znode");
        all.put("removewatches", "use watch --remove PATH in synod shell");
        all.put("connect", "use synod shell --server HOST:PORT");
        all.put("close", "exit leaves synod shell and ends its session");
        all.put("exit", "it leaves synod shell; other commands end by themselves");
        all.put("quit", "it leaves synod shell; other commands end by themselves");
        all.put("history", "in synod shell, the arrow keys and Ctrl-R find earlier lines");
        all.put("redo", "in synod shell, the arrow keys and Ctrl-R find earlier lines");
        all.put("printwatches", "synod shell always prints the events of watches");
        all.put("reconfig", "use synod member");
        all.put("version", "use synod --version, or synod status --all for the version of a server");
        return all;
    }

    /** Returns the message for an unknown command in the shell. */
    static String inShell(String word, Collection<String> verbs) {
        return message(word, "", verbs, "help lists all commands");
    }

    /**
     * Returns the message for an unknown command after {@code synod}.
     *
     * @param verbs existing commands
     */
    public static String atCommandLine(String word, Collection<String> verbs) {
        return message(word, "synod ", verbs, "synod --help lists all commands");
    }

    /** Returns the message for an unknown word after a group such as {@code synod member}. */
    public static String inGroup(String group, String word, Collection<String> verbs) {
        String nearest = nearest(word, verbs);
        return "unknown command \"" + HumanText.inline(word) + "\"; "
                + (nearest == null
                        ? group + " has " + String.join(", ", verbs)
                        : "did you mean " + group + " " + nearest + "?");
    }

    private static String message(String word, String prefix, Collection<String> verbs, String otherwise) {
        String start = "unknown command \"" + HumanText.inline(word) + "\"; ";
        String hint = hint(word, prefix);
        if (hint != null) {
            return start + hint;
        }
        List<String> known = new ArrayList<>(verbs);
        known.addAll(EQUIVALENTS.keySet());
        // Many short words are near this one, and a guess must not delete a subtree.
        known.remove("rmr");
        String nearest = nearest(word, known);
        if (nearest == null) {
            return start + otherwise;
        }
        String hintOfNearest = verbs.contains(nearest) ? null : hint(nearest, prefix);
        return start + (hintOfNearest == null ? "did you mean " + prefix + nearest + "?" : hintOfNearest);
    }

    private static @Nullable String hint(String word, String prefix) {
        String equivalent = EQUIVALENTS.get(word);
        return equivalent == null ? EXPLANATIONS.get(word) : "use: " + prefix + equivalent;
    }

    private static @Nullable String nearest(String word, Collection<String> known) {
        String wanted = word.toLowerCase(Locale.ROOT);
        String best = null;
        // Do not suggest a command that has no letter in common.
        int bestDistance = Math.min(MAX_WRONG_LETTERS + 1, wanted.length());
        for (String candidate : known) {
            int distance = EditDistance.between(wanted, candidate.toLowerCase(Locale.ROOT));
            if (distance < bestDistance) {
                bestDistance = distance;
                best = candidate;
            }
        }
        return best;
    }
}
