package synod.resilience;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that the answer of a call may depend on. Only calls with equal keys share a last good answer.
 *
 * @param parts the argument, and the key of each propagated context
 * @param hash that of the parts at the start of the call, so that an object which its thread fills anew is another key
 */
record AnswerKey(List<@Nullable Object> parts, int hash) {
    private static final ClassValue<Boolean> HAS_EQUALS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("every class has equals", e);
            }
        }
    };

    /** Reads the contexts of this thread. */
    static AnswerKey of(@Nullable Object argument, List<KeyedPropagator> contexts) {
        List<@Nullable Object> parts = new ArrayList<>(1 + contexts.size());
        parts.add(argument);
        contexts.forEach(context -> parts.add(context.key().get()));
        return new AnswerKey(parts, parts.hashCode());
    }

    /** Returns the class of a context that does not say whom it stands for, such as a holder that a thread reuses, or null. */
    @Nullable
    Class<?> vagueContext() {
        for (Object context : parts.subList(1, parts.size())) {
            if (context != null && !HAS_EQUALS.get(context.getClass())) {
                return context.getClass();
            }
        }
        return null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AnswerKey key && hash == key.hash && parts.equals(key.parts);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
