package synod.service.zookeeper.history;

import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/** Compresses the blocks of a history. */
public interface Compressor {
    /** Leaves all blocks as they are. */
    Compressor NONE = new Compressor() {
        @Override
        public Bytes compress(Bytes plain) {
            return plain;
        }

        @Override
        public Bytes expand(Bytes stored, int plainLength) throws MalformedBytesException {
            throw new MalformedBytesException("a compressed block");
        }
    };

    /** Returns shorter bytes, or the argument. The result is valid until the next call. For the thread of the log only. */
    Bytes compress(Bytes plain);

    /** Returns the argument of {@link #compress}, for a result that was shorter. For any thread. */
    Bytes expand(Bytes stored, int plainLength) throws MalformedBytesException;
}
