package synod.client.lock;

import java.nio.charset.StandardCharsets;

/** A file or directory of the lock service, as it was when the client read it. */
public final class FileState {
    private final NodeMetadata metadata;
    private final byte[] content;

    /** True if the master may delete the node while no client uses it. */
    final boolean isTransient;

    FileState(NodeMetadata metadata, byte[] content, boolean isForLock) {
        this.isTransient = metadata.isEphemeral() || isForLock;
        this.metadata = metadata;
        this.content = content;
    }

    /** Returns everything except the content. */
    public NodeMetadata metadata() {
        return metadata;
    }

    /** Returns the absolute path. */
    public String path() {
        return metadata.path();
    }

    /** Returns a number that no earlier node had. */
    public long instance() {
        return metadata.instance();
    }

    /** Returns a copy of the content; empty for a directory. */
    public byte[] content() {
        return content.clone();
    }

    /** Returns the content as UTF-8 text. */
    public String text() {
        return new String(content, StandardCharsets.UTF_8);
    }

    /** Returns the number of changes of the content. */
    public long generation() {
        return metadata.generation();
    }

    @Override
    public String toString() {
        return path() + ", generation " + generation() + ", " + content.length + " bytes";
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FileState state && metadata.equals(state.metadata);
    }

    @Override
    public int hashCode() {
        return metadata.hashCode();
    }
}
