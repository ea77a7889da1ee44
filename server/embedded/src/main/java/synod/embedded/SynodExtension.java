package synod.embedded;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * An extension of JUnit that supplies parameters of the types {@link SynodServer} and {@link SynodEnsemble}.
 *
 * <pre>
 * &#64;ExtendWith(SynodExtension.class)
 * class ElectionTest {
 *     &#64;Test
 *     void survivesACrash(SynodEnsemble ensemble) { ... }
 * }
 * </pre>
 *
 * <p>Each test gets its own servers, and shares them with its {@code BeforeEach} and {@code AfterEach} methods. If a {@code BeforeAll}
 * method or the constructor has the parameter, all tests of the class share the servers. The extension closes them at the end. A
 * fatal error of a server then fails the test or the class.
 */
// A setting of JUnit can keep the store from closing its values, so this class does it.
public final class SynodExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(SynodExtension.class);

    private final SynodServer.Builder servers;
    private final SynodEnsemble.Builder ensembles;

    /** Creates an extension with the default settings. */
    public SynodExtension() {
        this(SynodServer.builder(), SynodEnsemble.builder());
    }

    private SynodExtension(SynodServer.Builder servers, SynodEnsemble.Builder ensembles) {
        this.servers = servers;
        this.ensembles = ensembles;
    }

    /** Returns an extension that starts servers with this builder, for a static field with {@code RegisterExtension}. */
    public SynodExtension with(SynodServer.Builder builder) {
        return new SynodExtension(builder, ensembles);
    }

    /** Returns an extension that starts ensembles with this builder, for a static field with {@code RegisterExtension}. */
    public SynodExtension with(SynodEnsemble.Builder builder) {
        return new SynodExtension(servers, builder);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == SynodServer.class || type == SynodEnsemble.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        // The constructors of parallel tests use the store of their class.
        synchronized (context) {
            Object running = store.get(type);
            if (running == null) {
                running = type == SynodServer.class ? servers.start() : ensembles.start();
                store.put(type, running);
            }
            return running;
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        closeOwn(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeOwn(context);
    }

    /** A store finds the values of the enclosing contexts, but removes only its own. */
    private static void closeOwn(ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        try {
            if (store.remove(SynodServer.class) instanceof SynodServer server) {
                server.close();
            }
        } finally {
            if (store.remove(SynodEnsemble.class) instanceof SynodEnsemble ensemble) {
                ensemble.close();
            }
        }
    }
}
