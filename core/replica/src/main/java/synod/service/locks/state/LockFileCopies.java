package synod.service.locks.state;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.tree.Paths;

/**
 * Moves the permanent nodes of a cell, with their contents and access lists, to its successor in a planned switch. The other nodes end with
 * the sessions, and the signing keys never leave their ensemble.
 *
 * <p>A copy replaces the successor's nodes only if it descends from them, so that a missing node means a deletion. Otherwise the successor
 * may have the only copy of some files, as after a promotion and a failback, and keeps those that the copy lacks.
 *
 * <pre>
 * copy = count:4 predecessor:8*  count:4 (node content)*, parents first
 * </pre>
 */
public final class LockFileCopies {
    /** A copy shares one message and one command with the outcome registry. */
    static final int MAX_BYTES = 8 << 20;

    private static final int MAX_PREDECESSORS = 8;

    private final LockState state;

    private record Copy(List<Long> predecessors, SequencedMap<Bytes, LockNode> nodes) {}

    LockFileCopies(LockState state) {
        this.state = state;
    }

    /**
     * Returns the reason why a switch would lose files of this cell, or null.
     *
     * @param isWanted true if the successor can take a copy
     */
    public @Nullable String obstacle(boolean isWanted) {
        Collection<LockNode> nodes = lasting().values();
        if (!isWanted) {
            return nodes.stream().allMatch(LockFileCopies::isAsInNewCell)
                    ? null
                    : "the lock service of the source has files or ACLs, which the mirror would lose: upgrade the mirror, and run"
                            + " synod upgrade finish there";
        }
        long bytes = nodes.stream()
                .mapToLong(node -> LockUsage.cost(node.path(), node.owner(), node.content())
                        + node.acl().length())
                .sum();
        return bytes <= MAX_BYTES
                ? null
                : "the files of the source's lock service take " + bytes + " bytes, and a switch carries only "
                        + MAX_BYTES + ": delete some of them, see synod locks usage";
    }

    private static boolean isAsInNewCell(LockNode node) {
        return (node.path().equals(Paths.ROOT) || node.path().equals(AclNames.DIRECTORY)) && node.aclGeneration() == 0;
    }

    /** Returns the permanent nodes and their ancestors, parents first. */
    private SequencedMap<Bytes, LockNode> lasting() {
        TreeMap<Bytes, LockNode> found = new TreeMap<>(LockState.BY_DEPTH);
        for (LockNode node : state.nodes()) {
            LockNode next = node.lifetime() == Lifetime.PERMANENT ? node : null;
            while (next != null && found.put(next.path(), next) == null) {
                next = state.parent(next.path());
            }
        }
        return found;
    }

    /**
     * Returns the copy for a successor, without holders. Only that of a stopped cell is final.
     *
     * @param ensemble the id of this ensemble
     */
    public Bytes copy(long ensemble) {
        List<Long> all = Stream.concat(state.predecessors.stream().filter(id -> id != ensemble), Stream.of(ensemble))
                .toList();
        ByteWriter out = new ByteWriter(256);
        out.writeList(
                all.subList(Math.max(0, all.size() - MAX_PREDECESSORS), all.size()), (id, to) -> to.writeLong(id));
        out.writeList(List.copyOf(lasting().values()), (node, to) -> {
            LockStateCodec.writeNode(to, node.withLock(new NodeLock(node.lock().generation(), List.of(), List.of())));
            to.writeSized(node.content());
        });
        return out.toBytes();
    }

    /** Returns the reason why a copy cannot be adopted, or null. */
    public static @Nullable String check(Bytes copy) {
        try {
            read(copy);
            return null;
        } catch (MalformedBytesException e) {
            return "the files of the source's lock service cannot be read: " + e.getMessage();
        }
    }

    private static Copy read(Bytes copy) throws MalformedBytesException {
        ByteReader in = new ByteReader(copy);
        List<Long> predecessors = in.readList(ByteReader::readLong);
        TreeMap<Bytes, LockNode> nodes = new TreeMap<>(LockState.BY_DEPTH);
        for (LockNode node : in.readList(LockStateCodec::readNode)) {
            boolean hasPlace = nodes.isEmpty()
                    ? node.path().equals(Paths.ROOT)
                    : LockTable.isName(node.path()) && isDirectory(nodes.get(Paths.parent(node.path())));
            if (!hasPlace || !isValid(node) || nodes.put(node.path(), node) != null) {
                throw new MalformedBytesException("the node " + node.instance() + " is invalid or out of place");
            }
        }
        in.end();
        if (predecessors.size() > MAX_PREDECESSORS
                || copy.length() > MAX_BYTES
                || !isDirectory(nodes.get(AclNames.DIRECTORY))) {
            throw new MalformedBytesException("the copy is too long, or incomplete");
        }
        return new Copy(predecessors, nodes);
    }

    private static boolean isDirectory(@Nullable LockNode node) {
        return node != null && node.isDirectory();
    }

    private static boolean isValid(LockNode node) {
        return node.lock().isIdle()
                && node.acl().isValid()
                && node.content().length() <= (node.isDirectory() ? 0 : LockNode.MAX_CONTENT_BYTES)
                && node.checksum() == LockNode.checksum(node.content());
    }

    /**
     * Takes a copy that {@link #check} has accepted, after {@link LockHandover#start}. Needs feature level 7.
     *
     * @param ensemble the id of this ensemble
     */
    public void adopt(Bytes bytes, long ensemble) {
        Copy copy;
        try {
            copy = read(bytes);
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("the log has unchecked files of a lock service: " + e.getMessage());
        }
        if (!copy.predecessors.contains(ensemble)) {
            addOwn(copy.nodes);
        }
        List.copyOf(state.nodes()).forEach(state::remove);
        for (LockNode node : copy.nodes.values()) {
            LockNode parent = state.parent(node.path());
            if (parent != null) {
                state.put(parent.withChildren(parent.children() + 1));
            }
            state.put(node.withChildren(0).withInstance(state.nextInstance(0)));
        }
        state.predecessors = copy.predecessors;
    }

    /** Adds the nodes that only this cell has. One that has merely inherited its access lists inherits them again, or it could stay open. */
    private void addOwn(SequencedMap<Bytes, LockNode> nodes) {
        for (LockNode own : lasting().values()) {
            LockNode theirs = nodes.get(own.path());
            LockNode parent = theirs == null ? nodes.get(Paths.parent(own.path())) : null;
            if (theirs != null) {
                nodes.put(own.path(), isAsInNewCell(theirs) ? own : theirs);
            } else if (parent != null && parent.isDirectory()) {
                AclNames inherited =
                        Objects.requireNonNull(state.parent(own.path())).acl();
                boolean follows = own.aclGeneration() == 0 && own.acl().equals(inherited);
                nodes.put(own.path(), follows && !inherited.equals(parent.acl()) ? own.withAcl(parent.acl()) : own);
            }
        }
    }

    /** Records that the nodes may be older than those of the predecessors. */
    public void disown() {
        state.predecessors = List.of();
    }
}
