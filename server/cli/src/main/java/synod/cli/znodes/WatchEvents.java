package synod.cli.znodes;

import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Event;

/** Waits for the event of a watch, and prints it. */
final class WatchEvents {
    private WatchEvents() {}

    /** Waits for the event of a read with a watch. In a shell this does nothing, because the shell prints all events. */
    static void finish(VerbContext context, boolean isWatching, boolean isJson) throws InterruptedException {
        if (isWatching && !context.isShell()) {
            context.out().flush();
            print(context, context.awaitEvent(), isJson);
        }
    }

    static void print(VerbContext context, Event event, boolean isJson) {
        context.out().line(isJson ? JsonText.event(event) : HumanText.event(event));
        context.out().flush();
    }
}
