package synod.client.lock;

import synod.locks.v1.Access;

/**
 * The names of the access lists of a node. Each is the name of a file in {@code /acl} with one identity per line. {@code "*"} means
 * all clients, and {@code ""} only super users.
 *
 * @param write also permits to delete the node, to create children and to acquire the lock
 * @param change permits to replace these names
 */
public record AccessNames(String read, String write, String change) {
    Access message() {
        return Access.newBuilder()
                .setRead(read)
                .setWrite(write)
                .setChange(change)
                .build();
    }
}
