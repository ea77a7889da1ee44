package synod.service.flow.load;

/** Measures of a server's load. Each is 1 when the server is at its limit. */
public enum LoadSignal {
    /** The age of the oldest journal record that is not durable, compared with 1 s; 0 if few writes wait. */
    JOURNAL("the journal's disk is slow"),
    /** The longest turn of the event loop with as much work as possible, compared with 100 ms. */
    LOOP("the processor is busy"),
    /** The requests in process, compared with their part of the heap. */
    MEMORY("too many bytes of requests are in process"),
    /** The time to apply a write, compared with 250 ms or ten times the usual time; 0 if few writes wait. */
    COMMIT("the ensemble is slow to accept writes"),
    /** The slots that are chosen and not applied, compared with 5,000. */
    LOG("this server is behind the log"),
    /** The heap in use after a collection, compared with 90 % of the maximum. */
    HEAP("the heap is nearly full");

    private final String text;

    LoadSignal(String text) {
        this.text = text;
    }

    /** Returns the reason for the log. */
    public String text() {
        return text;
    }
}
