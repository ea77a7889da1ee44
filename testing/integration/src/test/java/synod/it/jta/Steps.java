package synod.it.jta;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/** Calls an action of a test before and after each XA call of a real driver. */
final class Steps {
    /** Receives the name of a step, such as {@code before prepare ledger}. */
    interface Action {
        void at(String step) throws Exception;
    }

    private Steps() {}

    static XADataSource of(XADataSource source, String name, Action action) {
        return wrap(XADataSource.class, source, name, action);
    }

    static <T> T wrap(Class<T> type, Object target, String name, Action action) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            boolean isStep = type == XAResource.class && method.getDeclaringClass() != Object.class;
            if (isStep) {
                action.at("before " + method.getName() + " " + name);
            }
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
            if (isStep) {
                action.at("after " + method.getName() + " " + name);
            }
            Class<?> returned = method.getReturnType();
            return returned == XAConnection.class || returned == XAResource.class
                    ? wrap(returned, result, name, action)
                    : result;
        };
        return type.cast(Proxy.newProxyInstance(Steps.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
