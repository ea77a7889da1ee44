package synod.client.lock;

import synod.locks.v1.Access;
import synod.locks.v1.Node;

/**
 * A file or directory without its content.
 *
 * @param instance a number that no earlier node had
 * @param generation the number of changes of the content
 * @param length the length of the content in bytes
 * @param checksum a hash of the content
 */
public record NodeMetadata(
        String path,
        long instance,
        boolean isDirectory,
        boolean isEphemeral,
        long generation,
        int length,
        long checksum,
        AccessNames access) {
    static NodeMetadata of(Node node) {
        Access access = node.getAccess();
        return new NodeMetadata(
                node.getPath(),
                node.getInstance(),
                node.getIsDirectory(),
                node.getIsEphemeral(),
                node.getContentGeneration(),
                node.getContentLength(),
                node.getChecksum(),
                new AccessNames(access.getRead(), access.getWrite(), access.getChange()));
    }
}
