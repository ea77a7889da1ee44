package synod.client;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Watches of one client, with their watchers. The client sets them again after a reconnect. Thread-safe. */
final class RegisteredWatches {
    private final Map<WatchList, Map<String, Set<Watcher>>> lists = new EnumMap<>(WatchList.class);

    RegisteredWatches() {
        for (WatchList kind : WatchList.values()) {
            lists.put(kind, new LinkedHashMap<>());
        }
    }

    synchronized void add(WatchList kind, String path, Watcher watcher) {
        of(kind).computeIfAbsent(path, _ -> LinkedHashSet.newLinkedHashSet(1)).add(watcher);
    }

    synchronized boolean contains(WatchList kind, String path, Watcher watcher) {
        return of(kind).getOrDefault(path, Set.of()).contains(watcher);
    }

    /** Returns the watchers of an event, each once. Removes the watches that fire only once. */
    synchronized Set<Watcher> fire(Event event) {
        String path = event.path();
        Set<Watcher> watchers = new LinkedHashSet<>(of(WatchList.PERSISTENT).getOrDefault(path, Set.of()));
        if (event.kind() == Event.Kind.CHILDREN_CHANGED || event.kind() == Event.Kind.DELETED) {
            take(WatchList.CHILDREN, path, watchers);
        }
        if (event.kind() != Event.Kind.CHILDREN_CHANGED) {
            take(WatchList.DATA, path, watchers);
            take(WatchList.EXISTS, path, watchers);
            Map<String, Set<Watcher>> recursive = of(WatchList.RECURSIVE);
            for (int end = path.length(); end > 1 && !recursive.isEmpty(); end = path.lastIndexOf('/', end - 1)) {
                watchers.addAll(recursive.getOrDefault(path.substring(0, end), Set.of()));
            }
            watchers.addAll(recursive.getOrDefault("/", Set.of()));
        }
        return watchers;
    }

    private void take(WatchList kind, String path, Set<Watcher> into) {
        into.addAll(Objects.requireNonNullElse(of(kind).remove(path), Set.of()));
    }

    synchronized void removeAll(String path) {
        lists.values().forEach(list -> list.remove(path));
    }

    synchronized void remove(Watcher watcher) {
        lists.values().forEach(list -> list.values().removeIf(set -> set.remove(watcher) && set.isEmpty()));
    }

    synchronized void clear() {
        lists.values().forEach(Map::clear);
    }

    synchronized List<String> paths(WatchList kind) {
        return new ArrayList<>(of(kind).keySet());
    }

    /**
     * Returns all paths, in batches for one request each.
     *
     * @param extra the characters that the request adds to each path
     * @param maxCharacters the size at which a batch ends
     */
    synchronized List<Map<WatchList, List<String>>> batches(int extra, int maxCharacters) {
        List<Map<WatchList, List<String>>> batches = new ArrayList<>();
        long characters = maxCharacters;
        for (WatchList kind : WatchList.values()) {
            for (String path : of(kind).keySet()) {
                if (characters >= maxCharacters) {
                    batches.add(new EnumMap<>(WatchList.class));
                    characters = 0;
                }
                batches.getLast().computeIfAbsent(kind, _ -> new ArrayList<>()).add(path);
                characters += extra + path.length();
            }
        }
        return batches;
    }

    private Map<String, Set<Watcher>> of(WatchList kind) {
        return Objects.requireNonNull(lists.get(kind));
    }
}
