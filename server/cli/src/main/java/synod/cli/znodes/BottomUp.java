package synod.cli.znodes;

import java.util.ArrayDeque;

/** Turns a depth-first walk into one that visits each parent after its children. */
final class BottomUp implements TreeWalk.Visitor {
    private final TreeWalk.Visitor visitor;
    private final ArrayDeque<TreeWalk.Znode> ancestors = new ArrayDeque<>();

    private BottomUp(TreeWalk.Visitor visitor) {
        this.visitor = visitor;
    }

    static void run(TreeWalk walk, String root, TreeWalk.Visitor visitor) throws InterruptedException {
        BottomUp order = new BottomUp(visitor);
        walk.run(root, order);
        order.leaveTo(0);
    }

    @Override
    public void visit(TreeWalk.Znode znode) throws InterruptedException {
        leaveTo(znode.depth());
        ancestors.addLast(znode);
    }

    private void leaveTo(int depth) throws InterruptedException {
        while (ancestors.size() > depth) {
            visitor.visit(ancestors.removeLast());
        }
    }
}
