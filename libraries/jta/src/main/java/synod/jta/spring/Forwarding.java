package synod.jta.spring;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Creates proxies that change a few methods of an interface, and pass the others to a target. */
final class Forwarding {
    /** The call at the target. */
    interface Original {
        @Nullable
        Object call() throws Throwable;
    }

    interface Handler {
        @Nullable
        Object handle(Method method, @Nullable Object[] arguments, Original original) throws Throwable;
    }

    private Forwarding() {}

    static <T> T to(Class<T> type, Object target, Handler handler) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                    Object[] arguments = given == null ? new Object[0] : given;
                    if (method.getName().equals("equals")) {
                        return isSame(proxy, arguments[0]);
                    }
                    return handler.handle(method, arguments, () -> invoke(target, method, arguments));
                }));
    }

    @SuppressWarnings("ReferenceEquality") // This implements equals for a proxy.
    private static boolean isSame(Object proxy, @Nullable Object other) {
        return proxy == other;
    }

    private static @Nullable Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }
}
