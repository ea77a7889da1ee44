package synod.replica.identity.data;

import org.jspecify.annotations.Nullable;

/** A file that keeps a server from serving and voting, also after a restart. It moves with the data, and an operator may delete it. */
public enum StopMark {
    /** A later timeline has had a working quorum. */
    SUPERSEDED("superseded"),

    /** This timeline still awaited its voters when the one that it replaces had a working quorum. */
    SUSPENDED("suspended");

    private final String fileName;

    StopMark(String fileName) {
        this.fileName = fileName;
    }

    public Place file() {
        return Place.ROOT.child(fileName);
    }

    /** Returns the mark in the data, or null. A file that cannot be examined counts as present. */
    public static @Nullable StopMark in(DataVolumes volumes) {
        for (StopMark mark : values()) {
            if (!volumes.isMissing(mark.file())) {
                return mark;
            }
        }
        return null;
    }
}
