package synod.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test class that gets the same servers from {@link ClusterLogs#shared} as the other marked classes of its package. Its tests
 * must not stop these servers, and must neither change nor depend on anything outside their own znodes and sessions.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface SharesServers {}
