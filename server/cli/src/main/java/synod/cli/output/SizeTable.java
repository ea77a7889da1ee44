package synod.cli.output;

import java.util.List;
import synod.server.api.JsonObject;
import synod.server.state.LargestSubtrees;
import synod.tree.Paths;

/** The table of the largest subtrees. */
public final class SizeTable {
    private SizeTable() {}

    /** @param sizes the whole comes first */
    public static Table of(List<LargestSubtrees.Size> sizes) {
        Table table = new Table("MEMORY", "SHARE", "DATA", "ZNODES", "PATH");
        for (LargestSubtrees.Size size : sizes) {
            table.add(List.of(
                    HumanText.size(size.memoryBytes()),
                    size.percentOf(sizes.get(0).memoryBytes()),
                    HumanText.size(size.dataBytes()),
                    HumanText.count(size.znodes()),
                    HumanText.inline(Paths.text(size.path()))));
        }
        return table;
    }

    /** Returns one row for {@code --json}. */
    public static JsonObject json(LargestSubtrees.Size size) {
        return JsonObject.of("path", Paths.text(size.path()))
                .with("znodes", size.znodes())
                .with("dataBytes", size.dataBytes())
                .with("memoryBytes", size.memoryBytes());
    }
}
