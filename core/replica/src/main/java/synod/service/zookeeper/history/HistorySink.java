package synod.service.zookeeper.history;

/** The way from a {@link HistoryRecorder} to its {@link HistoryLog}. The calls must arrive there in their order. */
public interface HistorySink {
    /** See {@link HistoryLog#resume}. */
    void resume(long zxid, long digest, long nowMillis);

    /** See {@link HistoryLog#append}. Returns false if the block is lost, because too many others wait for the disk. */
    boolean append(HistoryBlock block);

    /** See {@link HistoryLog#restart}. */
    void restart(Reach reach);
}
