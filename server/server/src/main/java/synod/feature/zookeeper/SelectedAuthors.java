package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.service.zookeeper.history.ZnodeChange;

/** Collects the authors of the changes that an undo selects. */
final class SelectedAuthors implements Consumer<ZnodeChange.Author> {
    static final int MAX_LISTED = 100;

    /** Sessions are left out, because a script can open one for each command. */
    private final Set<List<String>> listed = new LinkedHashSet<>();

    private ZnodeChange.@Nullable Author previous;
    private boolean hasMore;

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
    }

    void addTo(JsonObject answer) {
        List<JsonObject> authors = new ArrayList<>();
        listed.forEach(names -> authors.add(HistoryRoute.withNames(new JsonObject(), names)));
        answer.with("authors", authors).with("hasMoreAuthors", hasMore);
    }
}
