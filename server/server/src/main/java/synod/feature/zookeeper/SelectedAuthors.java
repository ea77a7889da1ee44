package synod.feature.zookeeper;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.service.zookeeper.history.ZnodeChange;

/** Collects the authors of the changes that an undo selects, and notices a search text that has caught more than it names. */
final class SelectedAuthors implements Consumer<ZnodeChange.Author> {
    static final int MAX_LISTED = 100;

    private final String part;

    /** Sessions are left out, because a script can open one for each command. */
    private final Set<List<String>> listed = new LinkedHashSet<>();

    private ZnodeChange.@Nullable Author previous;
    private boolean hasMore;

    /** A name that is the search text, selected or not, and one of a selected author that only contains it. */
    private @Nullable String whole;

    private @Nullable String longer;

    /** @param part the argument {@code by}; empty for none */
    SelectedAuthors(String part) {
        this.part = part;
        String address = shown(part);
        whole = NetUtil.isValidIpV4Address(address) || NetUtil.isValidIpV6Address(address) ? address : null;
    }

    @Override
    public void accept(ZnodeChange.Author author) {
        if (author.equals(previous)) {
            return;
        }
        previous = author;
        List<String> identities = ApiCaller.texts(author.identities());
        if (listed.size() < MAX_LISTED) {
            listed.add(identities);
        } else {
            hasMore |= !listed.contains(identities);
        }
        if (!part.isEmpty()) {
            compare(AuthorFilter.names(author));
        }
    }

    private void compare(List<String> names) {
        String contains = null;
        for (String name : names) {
            if (isWhole(name)) {
                whole = shown(name);
                return;
            }
            contains = contains == null && name.contains(part) ? name : contains;
        }
        longer = contains == null ? longer : shown(contains);
    }

    /** People name a user or an address without its scheme. */
    private boolean isWhole(String name) {
        return name.equals(part) || name.substring(name.indexOf(':') + 1).equals(part);
    }

    /**
     * Looks for a client whose whole name is the text, because it may have written only at other paths or times.
     *
     * @return true while further authors can change the result
     */
    boolean lookAt(ZnodeChange.Author author) {
        if (isUndecided() && author.cause() == ZnodeChange.Cause.REQUEST && !author.equals(previous)) {
            previous = author;
            whole = AuthorFilter.names(author).stream()
                    .filter(this::isWhole)
                    .map(SelectedAuthors::shown)
                    .findFirst()
                    .orElse(null);
        }
        return isUndecided();
    }

    private boolean isUndecided() {
        return whole == null && longer != null;
    }

    private static String shown(String name) {
        return name.startsWith(AuthorFilter.ADDRESS) ? name.substring(AuthorFilter.ADDRESS.length()) : name;
    }

    /** Returns the reason why the selection must not be undone, or null. */
    @Nullable
    String ambiguity() {
        return whole == null || longer == null
                ? null
                : "the text " + part + " names " + whole + ", but also selects " + longer
                        + ". Name one whole, as in --author " + whole;
    }

    void addTo(JsonObject answer) {
        List<JsonObject> authors = new ArrayList<>();
        listed.forEach(names -> authors.add(HistoryRoute.withNames(new JsonObject(), names)));
        answer.with("authors", authors).with("hasMoreAuthors", hasMore).with("ambiguity", ambiguity());
    }
}
