package synod.cli.backup;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import synod.kernel.Bytes;
import synod.server.api.JsonObject;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Paths;

/** The ten znodes with the most data. */
final class LargestZnodes {
    private static final int COUNT = 10;

    private record Size(int bytes, Bytes path) {}

    private final PriorityQueue<Size> largest = new PriorityQueue<>(Comparator.comparingInt(Size::bytes));

    LargestZnodes(Tree tree) {
        Znode node = new Znode();
        ZnodeVisit.of(tree, path -> {
            tree.find(path, node);
            if (node.dataLength() > 0) {
                largest.add(new Size(node.dataLength(), path));
                if (largest.size() > COUNT) {
                    largest.remove();
                }
            }
        });
    }

    private Stream<Size> sorted() {
        return largest.stream().sorted(Comparator.comparingInt(Size::bytes).reversed());
    }

    List<String> lines() {
        return sorted().map(size -> "%,12d bytes  %s".formatted(size.bytes, Paths.text(size.path)))
                .toList();
    }

    List<JsonObject> json() {
        return sorted().map(size -> JsonObject.of("path", Paths.text(size.path)).with("dataBytes", size.bytes))
                .toList();
    }
}
