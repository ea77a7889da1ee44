package synod.service.locks.state;

import synod.kernel.Bytes;
import synod.tree.Hash64;

/**
 * A file or a directory. Immutable, so that a snapshot can contain it while the state changes.
 *
 * @param instance a number that is higher than those of all earlier nodes
 * @param path the absolute path within the cell
 * @param isDirectory true for a directory, which has no content
 * @param lifetime tells when the master deletes the node
 * @param owner the {@link LockSession#owner} of the creator, whose quota the node uses; empty for none
 * @param acl the names of the access lists
 * @param aclGeneration the number of changes of {@code acl}
 * @param content the content; empty for a directory
 * @param contentGeneration the number of changes of the content
 * @param checksum a hash of the content
 * @param children the number of nodes in this directory
 * @param lock the lock
 */
public record LockNode(
        long instance,
        Bytes path,
        boolean isDirectory,
        Lifetime lifetime,
        Bytes owner,
        AclNames acl,
        long aclGeneration,
        Bytes content,
        long contentGeneration,
        long checksum,
        int children,
        NodeLock lock) {
    /** The maximum length of a file. */
    public static final int MAX_CONTENT_BYTES = 256 * 1024;

    static LockNode create(
            long instance,
            Bytes path,
            boolean isDirectory,
            Lifetime lifetime,
            Bytes owner,
            AclNames acl,
            Bytes content) {
        return new LockNode(
                instance, path, isDirectory, lifetime, owner, acl, 0, content, 0, checksum(content), 0, NodeLock.FREE);
    }

    /** Returns true if the master deletes the node when no client has it open. */
    public boolean isEphemeral() {
        return lifetime == Lifetime.EPHEMERAL;
    }

    /** Returns the checksum of a file's content. Clients use it to compare files. */
    public static long checksum(Bytes content) {
        return Hash64.fold(Hash64.SEED, content.array(), content.offset(), content.length());
    }

    /** Returns this node for a client that may not read it. The checksum would let the client test guesses of the content. */
    public LockNode withoutContent() {
        return withContent(Bytes.EMPTY, 0, lifetime);
    }

    LockNode withContent(Bytes next) {
        return withContent(next, contentGeneration + 1, lifetime.afterChange());
    }

    private LockNode withContent(Bytes next, long generation, Lifetime nextLifetime) {
        return new LockNode(
                instance,
                path,
                isDirectory,
                nextLifetime,
                owner,
                acl,
                aclGeneration,
                next,
                generation,
                checksum(next),
                children,
                lock);
    }

    LockNode withAcl(AclNames next) {
        return new LockNode(
                instance,
                path,
                isDirectory,
                lifetime.afterChange(),
                owner,
                next,
                aclGeneration + 1,
                content,
                contentGeneration,
                checksum,
                children,
                lock);
    }

    LockNode withChildren(int next) {
        return new LockNode(
                instance,
                path,
                isDirectory,
                lifetime,
                owner,
                acl,
                aclGeneration,
                content,
                contentGeneration,
                checksum,
                next,
                lock);
    }

    LockNode withInstance(long next) {
        return new LockNode(
                next,
                path,
                isDirectory,
                lifetime,
                owner,
                acl,
                aclGeneration,
                content,
                contentGeneration,
                checksum,
                children,
                lock);
    }

    LockNode withLock(NodeLock next) {
        return new LockNode(
                instance,
                path,
                isDirectory,
                lifetime,
                owner,
                acl,
                aclGeneration,
                content,
                contentGeneration,
                checksum,
                children,
                next);
    }
}
