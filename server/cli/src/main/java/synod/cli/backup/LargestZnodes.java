package synod.cli.backup;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.PriorityQueue;
import synod.feature.backup.ZnodeVisit;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;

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

    void print(PrintWriter out) {
        largest.stream()
                .sorted(Comparator.comparingInt(Size::bytes).reversed())
                .forEach(size -> out.printf(
                        "%,12d bytes  %s%n", size.bytes, new String(size.path.toArray(), StandardCharsets.UTF_8)));
    }
}
