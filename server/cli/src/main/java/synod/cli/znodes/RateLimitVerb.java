package synod.cli.znodes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.FailureHandler;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.client.Call;
import synod.client.ServerErrorException;
import synod.server.json.Json;
import synod.service.zookeeper.access.ClientNames;

/** Implements {@code rate-limit}, which lists, sets and removes the limits of clients and subtrees. */
@Command(
        name = "rate-limit",
        description = "Lists, sets and removes rate limits of clients and subtrees.",
        footer = {
            "",
            "TARGET is a path, default for each client, or one client: ip:ADDRESS,",
            "sasl:USER, x509:NAME or digest:USER:HASH. set leaves unspecified fields",
            "unchanged, and -1 removes a number. Only the super user may change limits.",
            "synod limits shows their use.",
            "",
            "Examples:",
            "  rate-limit",
            "  rate-limit set default --rate 500 --sessions 20",
            "  rate-limit set x509:CN=shop --rate 2000",
            "  rate-limit set /app/cache --bytes 1000000 --count-only",
            "  rate-limit remove /app/cache"
        })
public final class RateLimitVerb implements Callable<Integer> {
    private static final List<String> NUMBERS = List.of("rate", "burst", "bytes", "sessions", "watches", "weight");

    private final VerbContext context;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), set or remove.")
    private String action = "list";

    @Parameters(index = "1", arity = "0..1", paramLabel = "TARGET", description = "A subtree, a client, or default.")
    private @Nullable String target;

    @Option(names = "--rate", paramLabel = "N", description = "Requests per second, across the ensemble.")
    private @Nullable Long rate;

    @Option(names = "--burst", paramLabel = "N", description = "Requests at once after a pause. Default: the rate.")
    private @Nullable Long burst;

    @Option(names = "--bytes", paramLabel = "N", description = "Bytes per second, across the ensemble.")
    private @Nullable Long bytes;

    @Option(names = "--sessions", paramLabel = "N", description = "A client's sessions on each server.")
    private @Nullable Long sessions;

    @Option(names = "--watches", paramLabel = "N", description = "A client's watches on each server.")
    private @Nullable Long watches;

    @Option(names = "--weight", paramLabel = "N", description = "A client's share of a busy server. Default: 1.")
    private @Nullable Long weight;

    @Option(
            names = "--refusal",
            paramLabel = "KIND",
            description = "Above the rate: wait (default), code for an error, or close.")
    private @Nullable String refusal;

    @Option(
            names = "--count-only",
            arity = "0..1",
            paramLabel = "BOOL",
            description = "Counts the requests above the limit, but lets them pass. false enforces it again.")
    private @Nullable Boolean isCountOnly;

    @Option(names = "--json", description = "Prints one JSON object per limit.")
    private boolean isJson;

    public RateLimitVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        context.requireNoChroot("rate limits belong to the whole ensemble");
        Map<String, Object> given = given();
        boolean isSet = action.equals("set") && target != null && !given.isEmpty();
        if (!isSet && !(given.isEmpty() && (action.equals("list") || (action.equals("remove") && target != null)))) {
            throw new UsageException(
                    "expected \"list [TARGET]\", \"set TARGET\" with a field such as --rate N, or \"remove TARGET\"");
        }
        String checked = target == null ? null : checked(target);
        if (isSet && checked != null && checked.startsWith("/") && (isSet(sessions) || isSet(watches))) {
            throw new UsageException("--sessions and --watches limit a client, not a subtree");
        }
        RateLimitZnodes limits = new RateLimitZnodes(context.client());
        // A lagging server could show a limit as it was before the last change.
        context.client().call(Call.sync("/"));
        if (checked == null) {
            print(limits.all(), "there are no rate limits");
        } else if (action.equals("list")) {
            print(limits.find(checked).stream().toList(), none(checked));
        } else {
            return change(limits, checked, given);
        }
        return 0;
    }

    private static boolean isSet(@Nullable Long number) {
        return number != null && number > 0;
    }

    private static String none(String target) {
        return HumanText.inline(ClientNames.withoutHash(target)) + " has no rate limit";
    }

    /** Returns the options by the names of their fields. */
    private Map<String, Object> given() {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        all.put("rate", rate);
        all.put("burst", burst);
        all.put("bytes", bytes);
        all.put("sessions", sessions);
        all.put("watches", watches);
        all.put("weight", weight);
        all.put("refusal", refusal);
        all.put("dryRun", isCountOnly);
        Map<String, Object> given = new LinkedHashMap<>();
        all.forEach((name, value) -> {
            if (value != null) {
                given.put(name, value);
            }
        });
        return given;
    }

    private String checked(String typed) {
        if (typed.equals(RateLimitZnodes.DEFAULT) || ClientNames.canMatch(typed) || ClientNames.isUri(typed)) {
            return typed;
        }
        if (!typed.startsWith("/")) {
            // The text can contain a password.
            throw new UsageException(
                    "the target must be default, an absolute path, or one client: ip:ADDRESS (IPv6 with"
                            + " all eight groups), sasl:USER, x509:NAME, or digest:USER:HASH as in an ACL");
        }
        String path = context.path(typed);
        if (path.equals("/")) {
            throw new UsageException("the root cannot have a limit: use default to limit each client");
        }
        return path;
    }

    private int change(RateLimitZnodes limits, String checked, Map<String, Object> given) throws InterruptedException {
        try {
            if (given.isEmpty()) {
                limits.remove(checked);
                return 0;
            }
            RateLimitZnodes.Entry entry = limits.set(
                    checked,
                    fields -> given.forEach((name, value) ->
                            fields.compute(name, (_, _) -> value.equals(-1L) ? null : value.toString())));
            print(List.of(entry), "");
            context.out().flush();
            if (isCountOnly == null && isCountOnly(entry)) {
                context.warn("the limit still only counts: enforce it with --count-only=false");
            }
        } catch (ServerErrorException e) {
            String reason = switch (e.code()) {
                case NO_AUTH -> "only the super user may change limits: use --auth-file, or addauth in the shell";
                case NO_NODE -> none(checked);
                case BAD_VERSION, NODE_EXISTS -> "another client has changed the limits meanwhile: repeat the command";
                default -> throw e;
            };
            return new FailureHandler(context).refuse(reason, isJson);
        }
        if (checked.startsWith("/")) {
            QuotaWarnings.warnIfMissing(context, checked, "limit");
        }
        // The servers that apply limits also take this write.
        if (!context.client().supports(Call.deleteRecursive("/unused", 1))) {
            context.warn("the limit has no effect yet: only Synod with Multi-Paxos applies it");
        }
        return 0;
    }

    private void print(List<RateLimitZnodes.Entry> entries, String ifNone) {
        if (isJson) {
            entries.forEach(entry -> context.out().line(json(entry)));
        } else if (entries.isEmpty()) {
            context.err().line(ifNone);
        } else {
            Table table = new Table("RATE", "BURST", "BYTES", "SESSIONS", "WATCHES", "WEIGHT", "REFUSAL", "TARGET");
            for (RateLimitZnodes.Entry entry : entries) {
                String effect =
                        isCountOnly(entry) ? "count only" : entry.fields().getOrDefault("refusal", "-");
                Stream<String> numbers = NUMBERS.stream().map(name -> {
                    Long number = number(entry, name);
                    return number == null ? "-" : HumanText.count(number);
                });
                table.add(
                        Stream.concat(numbers, Stream.of(effect, entry.target()).map(HumanText::inline))
                                .toList());
            }
            context.out().text(table.text());
        }
    }

    private static @Nullable Long number(RateLimitZnodes.Entry entry, String name) {
        String text = entry.fields().getOrDefault(name, "");
        return text.matches("[0-9]{1,18}") ? Long.valueOf(text) : null;
    }

    private static boolean isCountOnly(RateLimitZnodes.Entry entry) {
        return "true".equals(entry.fields().get("dryRun"));
    }

    private static String json(RateLimitZnodes.Entry entry) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("target", entry.target());
        NUMBERS.forEach(name -> object.put(name, number(entry, name)));
        object.put("refusal", entry.fields().get("refusal"));
        object.put("countOnly", isCountOnly(entry));
        return Json.compact(object);
    }
}
