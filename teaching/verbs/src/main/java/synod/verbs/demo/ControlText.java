package synod.verbs.demo;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import synod.commit.TransactionId;
import synod.kernel.NodeId;

/** Text format of transactions and processes in the lines of a control connection. */
final class ControlText {
    private ControlText() {}

    static String of(TransactionId id) {
        return id.origin().value() + "." + id.incarnation() + "." + id.number();
    }

    static TransactionId transaction(String text) {
        String[] parts = text.split("\\.", -1);
        return new TransactionId(
                NodeId.of(Integer.parseInt(parts[0])), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }

    static String of(List<NodeId> nodes) {
        return nodes.stream().map(node -> Integer.toString(node.value())).collect(Collectors.joining(","));
    }

    static List<NodeId> nodes(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(each -> NodeId.of(Integer.parseInt(each)))
                .toList();
    }
}
