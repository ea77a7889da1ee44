package synod.jta.spring;

import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.InfrastructureProxy;
import org.springframework.util.ClassUtils;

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
        return type.cast(create(type.getClassLoader(), new Class<?>[] {type}, target, handler));
    }

    /** Returns a proxy with all interfaces of the target. Spring finds the resources of a thread under both objects. */
    static Object toAll(Object target, Handler handler) {
        Set<Class<?>> types = new LinkedHashSet<>(ClassUtils.getAllInterfacesAsSet(target));
        types.add(InfrastructureProxy.class);
        return create(target.getClass().getClassLoader(), types.toArray(Class<?>[]::new), target, handler);
    }

    private static Object create(@Nullable ClassLoader loader, Class<?>[] types, Object target, Handler handler) {
        return Proxy.newProxyInstance(loader, types, new Calls(target, handler));
    }

    /** Serializable because Spring's entity managers are, with their factory. A copy passes all calls to its target. */
    private static final class Calls implements InvocationHandler, Serializable {
        private static final long serialVersionUID = 1;

        @SuppressWarnings("serial") // The proxy can be serialized exactly if its target can.
        private final Object target;

        private final transient @Nullable Handler handler;

        Calls(Object target, Handler handler) {
            this.target = target;
            this.handler = handler;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given) throws Throwable {
            Object[] arguments = given == null ? new Object[0] : given;
            if (method.getName().equals("equals")) {
                return isSame(proxy, arguments[0]);
            }
            if (method.getDeclaringClass() == InfrastructureProxy.class) {
                return target;
            }
            Original original = () -> Forwarding.invoke(target, method, arguments);
            Object result = handler == null ? original.call() : handler.handle(method, arguments, original);
            boolean leadsPastProxy = method.getName().equals("unwrap")
                    && isSame(target, result)
                    && arguments[0] instanceof Class<?> wanted
                    && wanted.isInstance(proxy);
            return leadsPastProxy ? proxy : result;
        }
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
