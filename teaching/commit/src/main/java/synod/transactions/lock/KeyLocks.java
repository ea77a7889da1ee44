package synod.transactions.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.transactions.record.LockMode;
import synod.transactions.record.StoreRule;

/** Locks of all keys, with their holders and waiting requests. The caller aborts the victims and answers the requests. */
public final class KeyLocks {
    /**
     * Result of a request.
     *
     * @param isGranted true if the transaction holds the lock now
     * @param victims younger holders that the caller must abort; the request waits for them
     */
    public record Answer(boolean isGranted, List<TransactionId> victims) {}

    private static final class Key {
        final TreeMap<Age, LockMode> holders = new TreeMap<>();
        final TreeMap<Age, Waiting> waiting = new TreeMap<>();
    }

    private record Waiting(LockMode mode, long request) {}

    private final TreeMap<String, Key> keys = new TreeMap<>();
    private final TreeMap<TransactionId, Age> ages = new TreeMap<>();
    private final TreeSet<TransactionId> prepared = new TreeSet<>();

    /**
     * Requests a lock.
     *
     * @param request number of the request in the result of {@link #release}, if it must wait
     * @throws IllegalStateException if the transaction already waits for this key
     */
    public Answer request(Age age, String name, LockMode wanted, long request) {
        ages.put(age.transaction(), age);
        Key key = keys.computeIfAbsent(name, absent -> new Key());
        LockMode held = key.holders.get(age);
        if (held != null && held.covers(wanted)) {
            return new Answer(true, List.of());
        }
        if (key.waiting.containsKey(age)) {
            throw new IllegalStateException(age.transaction() + " already waits for " + name);
        }
        if (isFree(key, age, wanted)) {
            hold(key, age, wanted);
            return new Answer(true, List.of());
        }
        key.waiting.put(age, new Waiting(wanted, request));
        List<TransactionId> victims = new ArrayList<>();
        key.holders.forEach((holder, mode) -> {
            if (!holder.equals(age)
                    && !mode.isCompatible(wanted)
                    && age.isOlderThan(holder)
                    && !prepared.contains(holder.transaction())) {
                victims.add(holder.transaction());
            }
        });
        return new Answer(false, victims);
    }

    /** Returns true if no other holder and no older request conflicts with {@code wanted}. */
    private static boolean isFree(Key key, Age age, LockMode wanted) {
        for (Map.Entry<Age, LockMode> holder : key.holders.entrySet()) {
            if (!holder.getKey().equals(age) && !holder.getValue().isCompatible(wanted)) {
                return false;
            }
        }
        for (Waiting older : key.waiting.headMap(age).values()) {
            if (!older.mode.isCompatible(wanted)) {
                return false;
            }
        }
        return true;
    }

    private static void hold(Key key, Age age, LockMode mode) {
        key.holders.merge(age, mode, (before, now) -> before.covers(now) ? before : now);
    }

    /** Protects a prepared transaction from older ones. */
    public void prepared(TransactionId transaction) {
        prepared.add(transaction);
    }

    /**
     * W4: restores a lock of a prepared transaction after a restart.
     *
     * @throws synod.kernel.InvariantViolationException if another transaction holds the key
     */
    public void restore(TransactionId transaction, String name, LockMode mode) {
        Age age = ages.computeIfAbsent(transaction, id -> new Age(Long.MIN_VALUE, id));
        Key key = keys.computeIfAbsent(name, absent -> new Key());
        if (!isFree(key, age, mode)) {
            throw StoreRule.W4.broken(transaction + " cannot lock " + name + " again");
        }
        hold(key, age, mode);
        prepared.add(transaction);
    }

    /**
     * Releases all locks of {@code transaction} and removes its requests.
     *
     * @return the answered requests: false for requests of other transactions that now have their lock, true for removed
     *     requests of this one
     */
    public Map<Long, Boolean> release(TransactionId transaction) {
        TreeMap<Long, Boolean> answered = new TreeMap<>();
        prepared.remove(transaction);
        Age age = ages.remove(transaction);
        if (age == null) {
            return answered;
        }
        List<String> unused = new ArrayList<>();
        keys.forEach((name, key) -> {
            Waiting own = key.waiting.remove(age);
            if (own != null) {
                answered.put(own.request, true);
            }
            if (key.holders.remove(age) != null || own != null) {
                grant(key, answered);
            }
            if (key.holders.isEmpty() && key.waiting.isEmpty()) {
                unused.add(name);
            }
        });
        keys.keySet().removeAll(unused);
        return answered;
    }

    private static void grant(Key key, Map<Long, Boolean> answered) {
        for (Map.Entry<Age, Waiting> next : List.copyOf(key.waiting.entrySet())) {
            Waiting waiting = next.getValue();
            if (isFree(key, next.getKey(), waiting.mode)) {
                key.waiting.remove(next.getKey());
                hold(key, next.getKey(), waiting.mode);
                answered.put(waiting.request, false);
            }
        }
    }

    /** Returns the locks of {@code transaction} by key. */
    public Map<String, LockMode> held(TransactionId transaction) {
        TreeMap<String, LockMode> held = new TreeMap<>();
        Age age = ages.get(transaction);
        if (age != null) {
            keys.forEach((name, key) -> {
                LockMode mode = key.holders.get(age);
                if (mode != null) {
                    held.put(name, mode);
                }
            });
        }
        return held;
    }

    /** Returns true if {@code transaction} waits for a lock. */
    public boolean isWaiting(TransactionId transaction) {
        Age age = ages.get(transaction);
        return age != null && keys.values().stream().anyMatch(key -> key.waiting.containsKey(age));
    }

    /** Returns the mode in which {@code transaction} holds {@code name}, or null. */
    public @Nullable LockMode mode(TransactionId transaction, String name) {
        Age age = ages.get(transaction);
        Key key = keys.get(name);
        return age == null || key == null ? null : key.holders.get(age);
    }
}
