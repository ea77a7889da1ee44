package synod.fencing;

/** A sequencer is malformed, forged, or meant for another lock. The message says which. */
public final class InvalidSequencerException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidSequencerException(String message) {
        super(message);
    }
}
