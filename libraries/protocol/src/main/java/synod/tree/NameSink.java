package synod.tree;

/** Receives names without a copy. */
@FunctionalInterface
public interface NameSink {
    /**
     * Receives a name: {@code length} bytes of {@code array} from {@code offset}. The bytes are valid during the call
     * and must not be changed.
     */
    void onName(byte[] array, int offset, int length);
}
