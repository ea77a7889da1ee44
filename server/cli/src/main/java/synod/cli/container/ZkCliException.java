package synod.cli.container;

import synod.client.ServerErrorException;

/** A command of {@code zkCli.sh} has failed. The script continues with its next line. */
final class ZkCliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ZkCliException(String message) {
        super(message);
    }

    /** Returns the text that scripts look for after this error. */
    static String text(ServerErrorException error) {
        String words = switch (error.code()) {
            case NO_NODE -> "Node does not exist: ";
            case NODE_EXISTS -> "Node already exists: ";
            case NOT_EMPTY -> "Node not empty: ";
            case NO_CHILDREN_FOR_EPHEMERALS -> "Ephemerals cannot have children: ";
            case NOT_READ_ONLY -> "Not a read-only call: ";
            case NO_AUTH -> "Insufficient permission : ";
            case INVALID_ACL -> "Acl is not valid : ";
            case BAD_ARGUMENTS -> "Arguments are not valid : ";
            case BAD_VERSION -> "version No is not valid : ";
            case QUOTA_EXCEEDED -> "Quota has exceeded : ";
            case NO_WATCHER -> "KeeperErrorCode = No such watcher for ";
            case OTHER -> "KeeperErrorCode = " + error.number() + " for ";
            default -> "KeeperErrorCode = " + error.code().apiName() + " for ";
        };
        return words + error.path();
    }
}
