package synod.client;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Watches of one client. The client sets them again after a reconnect. */
final class RegisteredWatches {
    private final Map<WatchList, Set<String>> paths = new EnumMap<>(WatchList.class);

    RegisteredWatches() {
        for (WatchList kind : WatchList.values()) {
            paths.put(kind, new LinkedHashSet<>());
        }
    }

    synchronized void add(WatchList kind, String path) {
        of(kind).add(path);
    }

    /** Removes the watches that fire only once and have fired with this event. */
    synchronized void onEvent(Event event) {
        switch (event.kind()) {
            case CREATED, DATA_CHANGED -> removeData(event.path());
            case CHILDREN_CHANGED -> of(WatchList.CHILDREN).remove(event.path());
            case DELETED -> {
                removeData(event.path());
                of(WatchList.CHILDREN).remove(event.path());
            }
        }
    }

    private void removeData(String path) {
        of(WatchList.DATA).remove(path);
        of(WatchList.EXISTS).remove(path);
    }

    synchronized void removeAll(String path) {
        paths.values().forEach(set -> set.remove(path));
    }

    synchronized void clear() {
        paths.values().forEach(Set::clear);
    }

    synchronized boolean isEmpty() {
        return paths.values().stream().allMatch(Set::isEmpty);
    }

    synchronized List<String> paths(WatchList kind) {
        return new ArrayList<>(of(kind));
    }

    private Set<String> of(WatchList kind) {
        return java.util.Objects.requireNonNull(paths.get(kind));
    }
}
