package synod.client.lock;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;

/**
 * Restores the default providers of gRPC in a fat jar. Several jars of gRPC have service files with the same name, and the usual
 * packaging tools keep only one of them.
 */
final class GrpcProviders {
    private GrpcProviders() {}

    static synchronized void registerMissing() {
        NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
        if (resolvers.getProviderForScheme("dns") == null) {
            resolvers.register(create("io.grpc.internal.DnsNameResolverProvider", NameResolverProvider.class));
        }
        LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
        if (balancers.getProvider("pick_first") == null) {
            balancers.register(create("io.grpc.internal.PickFirstLoadBalancerProvider", LoadBalancerProvider.class));
        }
    }

    /** The classes are internal to gRPC, so only an application that lacks their service files depends on their names. */
    private static <T> T create(String name, Class<T> type) {
        try {
            return Class.forName(name).asSubclass(type).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "gRPC lacks " + name
                            + ". If this is a fat jar, keep all classes of gRPC and merge META-INF/services",
                    e);
        }
    }
}
