package synod.kernel;

/** Report of a core to its host. Each protocol has its own sealed family of notes. */
public interface Note {}
