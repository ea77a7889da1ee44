package synod.cli.reference;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.testkit.GeneratedTable;

/** Collects real answers, and generates a table of their fields. The fields of an inner object follow its name in brackets. */
final class FieldTable {
    private final String title;
    private final List<String> closed;
    private final Map<String, List<Object>> answers = new LinkedHashMap<>();

    /**
     * @param title the title of the first column
     * @param closed fields whose content has its own row, or consists of data
     */
    FieldTable(String title, String... closed) {
        this.title = title;
        this.closed = List.of(closed);
    }

    /** Adds answers to a row, which has the fields of all its answers. */
    void add(String row, Object... more) {
        answers.computeIfAbsent(row, key -> new ArrayList<>()).addAll(List.of(more));
    }

    String rowNames() {
        return String.join(", ", answers.keySet());
    }

    private String describe(Object json) {
        return Fields.top(json).stream()
                .map(name -> {
                    String inner = closed.contains(name) ? "" : describe(Fields.at(json, name));
                    return "`" + name + "`" + (inner.isEmpty() ? "" : " (" + inner + ")");
                })
                .collect(joining(", "));
    }

    void check(String page, String name) throws IOException {
        GeneratedTable table = new GeneratedTable(title, "Fields");
        answers.forEach((row, json) -> table.add(List.of(row, describe(json))));
        table.check(page, name);
    }
}
