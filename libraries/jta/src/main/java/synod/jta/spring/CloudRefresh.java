package synod.jta.spring;

import com.zaxxer.hikari.HikariDataSource;
import java.util.Map;
import java.util.Set;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.StringUtils;

/**
 * Keeps a refresh of Spring Cloud from closing a pool and binding its properties again. Spring Cloud exempts HikariCP by the exact name
 * of its class, and a pool with transactions is a subclass.
 */
final class CloudRefresh {
    private static final String EXEMPT = "spring.cloud.refresh.never-refreshable";

    private CloudRefresh() {}

    /** Adds the class of a pool to the list of the application, or to the default of Spring Cloud. */
    static void exempt(HikariDataSource pool, Environment environment) {
        String listed = environment.getProperty(EXEMPT, HikariDataSource.class.getName());
        Set<String> names = StringUtils.commaDelimitedListToSet(listed);
        if (names.add(pool.getClass().getName()) && environment instanceof ConfigurableEnvironment configurable) {
            configurable
                    .getPropertySources()
                    .addFirst(new MapPropertySource("synodPools", Map.of(EXEMPT, String.join(",", names))));
        }
    }
}
