package synod.check;

import java.util.List;

/**
 * Client operation in the model. A znode is a register with a version, which may not exist. Parents always exist, and
 * there are no children.
 */
public sealed interface Operation {
    /** Matches every version, as in ZooKeeper. */
    int ANY_VERSION = -1;

    /** Returns the keys that the operation uses; usually one. */
    List<String> keys();

    /** Returns true if the operation never changes anything. */
    default boolean isRead() {
        return false;
    }

    /** Creates the znode with version 0. */
    record Create(String key, String data) implements Operation {
        @Override
        public List<String> keys() {
            return List.of(key);
        }
    }

    /** Deletes the znode if it has this version. */
    record Delete(String key, int version) implements Operation {
        @Override
        public List<String> keys() {
            return List.of(key);
        }
    }

    /** Replaces the data and increments the version, if the znode has this version. */
    record SetData(String key, String data, int version) implements Operation {
        @Override
        public List<String> keys() {
            return List.of(key);
        }
    }

    /** Requires a version. Part of a {@link Multi}. */
    record Check(String key, int version) implements Operation {
        @Override
        public List<String> keys() {
            return List.of(key);
        }

        @Override
        public boolean isRead() {
            return true;
        }
    }

    /** Reads the data and the version. */
    record Get(String key) implements Operation {
        @Override
        public List<String> keys() {
            return List.of(key);
        }

        @Override
        public boolean isRead() {
            return true;
        }
    }

    /** Reads the version. */
    record Exists(String key) implements Operation {
        @Override
        public List<String> keys() {
            return List.of(key);
        }

        @Override
        public boolean isRead() {
            return true;
        }
    }

    /** Runs all parts as one operation, or none of them. */
    record Multi(List<Operation> parts) implements Operation {
        @Override
        public List<String> keys() {
            return parts.stream()
                    .flatMap(part -> part.keys().stream())
                    .distinct()
                    .toList();
        }
    }
}
