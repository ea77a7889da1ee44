package synod.bench.locks;

/** One session of a lock system, with the store of the same system as the protected resource. */
interface LockUser extends AutoCloseable {
    /** A held lock. */
    interface Held {
        void release() throws Exception;

        /**
         * Writes to the resource of this lock. Returns false if the store refuses.
         *
         * @param isChecked true to add the condition that the system offers against late writes
         */
        boolean write(boolean isChecked) throws Exception;
    }

    /** Prepares the resource of a lock. */
    void createResource(String name) throws Exception;

    /** Waits for a lock. */
    Held acquire(String name) throws Exception;

    @Override
    void close();
}
