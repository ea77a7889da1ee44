package synod.cli.client;

import java.time.Duration;
import synod.client.CreateOptions;

/** Turns the flags of a command that creates a znode into the znode's kind. */
public final class CreateFlags {
    private CreateFlags() {}

    /**
     * @param ttlMillis 0 for none
     * @throws IllegalArgumentException if the flags contradict each other; the message is for the user
     */
    public static CreateOptions options(
            boolean isEphemeral, boolean isSequential, boolean isContainer, long ttlMillis) {
        if (ttlMillis < 0) {
            throw new IllegalArgumentException("the time to live must be a positive number of milliseconds");
        }
        if ((isEphemeral ? 1 : 0) + (isContainer ? 1 : 0) + (ttlMillis > 0 ? 1 : 0) > 1) {
            throw new IllegalArgumentException("choose only one: ephemeral, container, or a time to live");
        }
        if (isContainer && isSequential) {
            throw new IllegalArgumentException("a container cannot be sequential");
        }
        if (isContainer) {
            return CreateOptions.CONTAINER;
        }
        if (isEphemeral) {
            return isSequential ? CreateOptions.EPHEMERAL_SEQUENTIAL : CreateOptions.EPHEMERAL;
        }
        CreateOptions persistent = isSequential ? CreateOptions.PERSISTENT_SEQUENTIAL : CreateOptions.PERSISTENT;
        return ttlMillis == 0 ? persistent : persistent.withTtl(Duration.ofMillis(ttlMillis));
    }
}
