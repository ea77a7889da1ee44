package synod.cli.locks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.client.lock.CellUsage;
import synod.client.lock.LockList;
import synod.client.lock.LockServiceException;
import synod.server.json.Json;

/** Texts about the locks in use. */
final class LockText {
    private LockText() {}

    /** Returns a table with one line for each holder and each waiting client. */
    static String table(LockList list, long nowMillis) {
        if (list.locks().isEmpty()) {
            return "No lock is in use.\n";
        }
        Table table = new Table("LOCK", "STATE", "MODE", "FOR", "CLIENT");
        for (LockList.Lock lock : list.locks()) {
            for (LockList.Use use : lock.holders()) {
                table.add(row(list, lock, use.isDelayed() ? "lock delay" : "held", use, nowMillis));
            }
            int place = 1;
            for (LockList.Use use : lock.queue()) {
                table.add(row(list, lock, "waits, " + place, use, nowMillis));
                place++;
            }
        }
        return table.text();
    }

    /** Returns a table with one line for each principal. */
    static String table(CellUsage usage) {
        Table table = new Table("PRINCIPAL", "SESSIONS", "NODES", "BYTES", "LOCKS", "CACHED", "OBSERVED");
        for (CellUsage.Principal each : usage.principals()) {
            String name = each.name().isEmpty() ? "(super user)" : printable(each.name());
            table.add(List.of(
                    name, each.sessions(), each.nodes(), each.bytes(), each.locks(), each.cached(), each.observed()));
        }
        return table.text()
                + (usage.omitted() == 0 ? "" : usage.omitted() + " principals that use less are not shown.\n");
    }

    /** Returns one JSON object per principal. */
    static List<String> json(CellUsage usage) {
        return usage.principals().stream()
                .map(each -> {
                    Map<String, @Nullable Object> object = new LinkedHashMap<>();
                    object.put("principal", each.name());
                    object.put("sessions", each.sessions());
                    object.put("nodes", each.nodes());
                    object.put("bytes", each.bytes());
                    object.put("locks", each.locks());
                    object.put("cached", each.cached());
                    object.put("observed", each.observed());
                    return Json.compact(object);
                })
                .toList();
    }

    static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    private static List<String> row(LockList list, LockList.Lock lock, String state, LockList.Use use, long nowMillis) {
        return List.of(
                lock.path(),
                state,
                use.isShared() ? "shared" : "exclusive",
                duration(nowMillis - use.sinceMillis()),
                client(list, use.session()));
    }

    /** Returns the label of a session, without control characters. */
    static String client(LockList list, long session) {
        LockList.Owner owner = list.owners().get(session);
        String label = owner == null ? "" : printable(owner.label());
        return "session " + session + (label.isEmpty() ? "" : " (" + label + ")");
    }

    static String duration(long millis) {
        Duration duration = Duration.ofMillis(Math.max(0, millis));
        if (duration.toDays() > 0) {
            return duration.toDays() + "d " + duration.toHoursPart() + "h";
        }
        if (duration.toHours() > 0) {
            return duration.toHours() + "h " + duration.toMinutesPart() + "m";
        }
        return duration.toMinutes() > 0
                ? duration.toMinutes() + "m " + duration.toSecondsPart() + "s"
                : duration.toSeconds() + "s";
    }

    /** Returns the end of a sentence about a lock that is not free. */
    static String holders(LockList list, String name) {
        String path = name.startsWith("/") ? name : "/" + name;
        for (LockList.Lock lock : list.locks()) {
            if (lock.path().equals(path) && !lock.holders().isEmpty()) {
                LockList.Use use = lock.holders().get(0);
                return (use.isDelayed() ? ": the lock delay is not over for " : ": held by ")
                        + client(list, use.session());
            }
        }
        return "";
    }

    /** Returns one JSON object per lock. */
    static List<String> json(LockList list) {
        return list.locks().stream()
                .map(lock -> {
                    Map<String, @Nullable Object> object = new LinkedHashMap<>();
                    object.put("path", lock.path());
                    object.put("service", "locks");
                    object.put("generation", lock.generation());
                    object.put("holders", uses(list, lock.holders()));
                    object.put("queue", uses(list, lock.queue()));
                    return Json.compact(object);
                })
                .toList();
    }

    private static List<Map<String, @Nullable Object>> uses(LockList list, List<LockList.Use> uses) {
        List<Map<String, @Nullable Object>> result = new ArrayList<>();
        for (LockList.Use use : uses) {
            LockList.Owner owner = list.owners().get(use.session());
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("session", use.session());
            object.put("mode", use.isShared() ? "shared" : "exclusive");
            object.put("lockDelay", use.isDelayed());
            object.put("since", use.sinceMillis());
            object.put("label", owner == null ? null : owner.label());
            object.put("principals", owner == null ? List.of() : owner.principals());
            object.put("leaseMillis", owner == null ? 0 : owner.leaseMillis());
            result.add(object);
        }
        return result;
    }

    /** Returns the message for a refusal of the lock service. */
    static String refusal(LockServiceException.Reason reason, @Nullable String message) {
        return message + (reason == LockServiceException.Reason.OVER_QUOTA ? HumanText.OR_FULL_DATA : "");
    }
}
