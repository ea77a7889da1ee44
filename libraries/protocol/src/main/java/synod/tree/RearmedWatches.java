package synod.tree;

import java.util.List;
import synod.kernel.Bytes;

/** The lists of a setWatches2. The last two are empty in a setWatches. */
public record RearmedWatches(
        List<Bytes> data,
        List<Bytes> exists,
        List<Bytes> children,
        List<Bytes> persistent,
        List<Bytes> persistentRecursive) {}
