package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.server.http.AdminArguments;
import synod.service.zookeeper.history.ZnodeChange;

/**
 * The arguments {@code by} and {@code author}, which select changes by an identity, the address, the session or the cause.
 *
 * @param part any part of such a name; empty for all authors
 * @param whole a whole name, as the history shows it; null for all authors
 */
record AuthorFilter(String part, @Nullable String whole) implements Predicate<ZnodeChange.Author> {
    static final String ADDRESS = "ip:";

    static AuthorFilter of(AdminArguments arguments) {
        String whole = arguments.has("author") ? arguments.text("author", "") : null;
        // An unset variable in a script must not select everybody.
        if ("".equals(whole)) {
            throw new IllegalArgumentException("author must be a whole identity, address or session");
        }
        return new AuthorFilter(arguments.text("by", ""), whole);
    }

    @Override
    public boolean test(ZnodeChange.Author author) {
        if (part.isEmpty() && whole == null) {
            return true;
        }
        List<String> names = names(author);
        return (whole == null || names.contains(whole) || names.contains(ADDRESS + whole))
                && names.stream().anyMatch(name -> name.contains(part));
    }

    /** Returns the identities with the address, the cause and the session. */
    private static List<String> names(ZnodeChange.Author author) {
        List<String> names = new ArrayList<>(ApiCaller.texts(author.identities()));
        names.add(JsonObject.word(author.cause()));
        if (author.session() != 0) {
            names.add(JsonObject.hex(author.session()));
        }
        return names;
    }
}
