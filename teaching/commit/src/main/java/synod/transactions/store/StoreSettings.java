package synod.transactions.store;

import synod.journal.JournalSettings;

/**
 * Settings of a store.
 *
 * @param journal settings of the journal
 * @param pages number of pages for the keys, 1 to 1000; it must not change later
 * @param checkpointEvery number of journal records between two checkpoints, 1 or more
 */
public record StoreSettings(JournalSettings journal, int pages, int checkpointEvery) {
    private static final int MAX_PAGES = 1000;

    /** @throws IllegalArgumentException if a number is out of range */
    public StoreSettings {
        if (pages < 1 || pages > MAX_PAGES || checkpointEvery < 1) {
            throw new IllegalArgumentException("pages must be 1 to " + MAX_PAGES
                    + " and checkpointEvery 1 or more, not " + pages + " and " + checkpointEvery);
        }
    }

    /** Returns the defaults: 64 pages, and a checkpoint after 10,000 records. */
    public static StoreSettings defaults() {
        return new StoreSettings(JournalSettings.defaults(), 64, 10_000);
    }

    /** Returns settings for tests: 3 pages, a checkpoint after 40 records, and small segments. */
    public static StoreSettings tiny() {
        return new StoreSettings(JournalSettings.tiny(), 3, 40);
    }
}
