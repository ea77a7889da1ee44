package synod.cli.znodes;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ShellPaths;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/** Reads a znode and the znodes below it, level by level, with many requests at a time. */
final class TreeWalk {
    private final Client client;
    private final Progress progress;
    private int found;

    /** Znode with its children. The walk adds the children when it reads the next level. */
    static final class Znode {
        private final String path;
        private final List<Znode> children = new ArrayList<>();
        private @Nullable Stat stat;
        private @Nullable ServerError refusal;

        Znode(String path) {
            this.path = path;
        }

        String path() {
            return path;
        }

        List<Znode> children() {
            return children;
        }

        /** Returns the Stat, or null if the znode could not be read. */
        @Nullable
        Stat stat() {
            return stat;
        }

        /** Returns the reason why the znode could not be read, or null. */
        @Nullable
        ServerError refusal() {
            return refusal;
        }
    }

    TreeWalk(Client client, Progress progress) {
        this.client = client;
        this.progress = progress;
    }

    /**
     * Reads a tree. Znodes that cannot be read have a {@link Znode#refusal}.
     *
     * @param depth number of levels below {@code path}
     * @throws ServerErrorException if {@code path} itself cannot be read
     */
    Znode read(String path, int depth) throws InterruptedException {
        Znode root = new Znode(path);
        List<Znode> level = List.of(root);
        for (int at = 0; at <= depth && !level.isEmpty(); at++) {
            level = readLevel(root, level, at < depth);
        }
        progress.end();
        return root;
    }

    private List<Znode> readLevel(Znode root, List<Znode> level, boolean isDeeper) throws InterruptedException {
        List<Znode> next = new ArrayList<>();
        Pipeline<Znode, Call.Children> pipeline = new Pipeline<>(client, (znode, children, refused) -> {
            if (children != null) {
                znode.stat = children.stat();
                found++;
                progress.at(found);
                if (isDeeper) {
                    List<String> names = new ArrayList<>(children.names());
                    names.sort(null);
                    names.forEach(name -> znode.children.add(new Znode(ShellPaths.child(znode.path, name))));
                    next.addAll(znode.children);
                }
            } else if (refused != null) {
                if (znode == root) {
                    throw refused;
                }
                znode.refusal = refused.code();
            }
        });
        for (Znode znode : level) {
            pipeline.send(znode, Call.children(znode.path, false));
        }
        pipeline.finish();
        return next;
    }
}
