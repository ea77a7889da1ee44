package synod.feature.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests of the ids with which readers of events resume. */
final class EventFeedTest {
    @Test
    void readerGetsExactlyTheNewerEventsOrLearnsOfAGap() {
        EventFeed feed = new EventFeed(Runnable::run, 5);
        for (int i = 1; i <= EventFeed.KEPT + 10; i++) {
            feed.add("test", EventFeed.Level.INFO, "event " + i);
        }
        assertThat(feed.after("5-1032"))
                .extracting(event -> event.get().get("text"))
                .containsExactly("event 1033", "event 1034");
        assertThat(feed.after("5-1034")).isEmpty();
        assertThat(feed.after("5-10")).hasSize(EventFeed.KEPT);
        assertThat(feed.after("5-7").get(0).get())
                .containsEntry("kind", "gap")
                .containsEntry("text", "3 older events are not kept.");
        assertThat(feed.after("4-1034")).hasSize(EventFeed.KEPT + 1);
    }
}
