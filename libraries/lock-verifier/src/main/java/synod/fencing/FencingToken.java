package synod.fencing;

import java.util.HexFormat;

/**
 * The position of a holder among all holders of one lock. A later holder has a higher token.
 *
 * @param instance the number of the lock's node. It grows if the node is deleted and created again
 * @param generation the number of times that the lock of this node has become held
 */
public record FencingToken(long instance, long generation) implements Comparable<FencingToken> {
    @Override
    public int compareTo(FencingToken other) {
        return instance == other.instance
                ? Long.compare(generation, other.generation)
                : Long.compare(instance, other.instance);
    }

    /** Returns 32 hexadecimal digits. These texts have the same order as the tokens, so a resource can store and compare them. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(instance) + HexFormat.of().toHexDigits(generation);
    }
}
