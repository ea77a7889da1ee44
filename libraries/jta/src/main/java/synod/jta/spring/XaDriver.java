package synod.jta.spring;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.util.ClassUtils;
import synod.jta.ResourceKind;

/** Opens the connections that a pool of HikariCP would open, but with XA. */
record XaDriver(ResourceKind kind, XADataSource source) {
    private static final String CLASS_PROPERTY = "spring.datasource.xa.data-source-class-name";

    /** The data sources of these drivers lack setters for some options, but take all of them in the URL. */
    private static final Set<DatabaseDriver> WITH_OPTIONS_IN_URL = Set.of(DatabaseDriver.MARIADB, DatabaseDriver.MYSQL);

    /** @param binder has the properties {@code spring.datasource.xa} if they apply to this pool */
    static XaDriver of(String bean, HikariConfig pool, Binder binder) {
        if (pool.getDataSource() == null
                && pool.getDataSourceClassName() != null
                && pool.getDriverClassName() != null) {
            // HikariCP refuses this too. The data source would ignore the URL, and connect to its default host.
            throw new RefusedSettingException("the bean '" + bean + "' has both a data-source-class-name and a"
                    + " driver-class-name, which Spring Boot derives from spring.datasource.url. Remove one of them");
        }
        DataSource given = givenSource(pool);
        if (given instanceof XADataSource xa) {
            return of(xa);
        }
        String chosenClass = binder.bind(CLASS_PROPERTY, String.class).orElse(null);
        Map<String, String> chosen = binder.bind(
                        "spring.datasource.xa.properties", Bindable.mapOf(String.class, String.class))
                .orElse(Map.of());
        if (given != null && given.getClass().getName().startsWith("org.postgresql.")) {
            return of(DriverWithXa.Known.POSTGRESQL, given);
        }
        String url = pool.getJdbcUrl();
        if (given != null || url == null) {
            throw RefusedSettingException.ofBean(
                    bean, "has no JDBC URL, or a data source without XA", "Give the pool a URL or an XADataSource");
        }
        DatabaseDriver driver = DatabaseDriver.fromJdbcUrl(url);
        if (chosenClass == null) {
            checkKnown(bean, pool, driver);
            DriverWithXa.Known known = DriverWithXa.Known.of(driver);
            if (known != null && chosen.isEmpty()) {
                return of(
                        known,
                        new DriverDataSource(
                                url,
                                pool.getDriverClassName(),
                                pool.getDataSourceProperties(),
                                pool.getUsername(),
                                pool.getPassword()));
            }
        }
        String className = chosenClass != null ? chosenClass : driver.getXaDataSourceClassName();
        XADataSource source = create(Objects.requireNonNull(className), XADataSource.class);
        configure(bean, source, pool, driver, chosen);
        return of(source);
    }

    private static XaDriver of(XADataSource source) {
        return new XaDriver(ResourceKind.of(source), source);
    }

    private static XaDriver of(DriverWithXa.Known driver, DataSource plain) {
        return new XaDriver(driver.kind, new DriverWithXa(driver, plain));
    }

    private static @Nullable DataSource givenSource(HikariConfig pool) {
        if (pool.getDataSource() != null || pool.getDataSourceClassName() == null) {
            return pool.getDataSource();
        }
        DataSource source = create(pool.getDataSourceClassName(), DataSource.class);
        PropertyElf.setTargetFromProperties(source, pool.getDataSourceProperties());
        return source;
    }

    private static <T> T create(String className, Class<T> type) {
        return BeanUtils.instantiateClass(ClassUtils.resolveClassName(className, null), type);
    }

    /** A driver that wraps another one would be left out without a word. The URL can have a password, so no message shows it. */
    private static void checkKnown(String bean, HikariConfig pool, DatabaseDriver driver) {
        String actual = pool.getDriverClassName();
        if (driver.getXaDataSourceClassName() == null
                || (actual != null && !actual.equals(driver.getDriverClassName()))) {
            throw RefusedSettingException.ofBean(
                    bean,
                    "uses the driver " + (actual != null ? actual : driver) + ", whose class for XA is not known",
                    bean.equals(HikariPools.MAIN)
                            ? "Set " + CLASS_PROPERTY
                            : "Set its data-source-class-name to an XADataSource");
        }
    }

    private static void configure(
            String bean, XADataSource source, HikariConfig pool, DatabaseDriver driver, Map<String, String> chosen) {
        Properties options = pool.getDataSourceProperties();
        String url = switch (driver) {
            case MYSQL -> urlOfMysql(pool.getJdbcUrl(), options);
            case MARIADB -> urlOfMariaDb(bean, pool.getJdbcUrl(), options);
            default -> pool.getJdbcUrl();
        };
        boolean takesUrl = ClassUtils.hasMethod(source.getClass(), "setUrl", String.class)
                || ClassUtils.hasMethod(source.getClass(), "setURL", String.class);
        if (!takesUrl && chosen.isEmpty()) {
            throw RefusedSettingException.ofBean(
                    bean,
                    "needs " + source.getClass().getName() + ", which takes no URL",
                    "Name the database in spring.datasource.xa.properties, or give the pool an XADataSource");
        }
        Properties setters = new Properties();
        if (takesUrl) {
            setters.put("url", url);
        }
        // This method throws for an option without a setter, and names it.
        PropertyElf.setTargetFromProperties(source, setters);
        if (!WITH_OPTIONS_IN_URL.contains(driver)) {
            PropertyElf.setTargetFromProperties(source, options);
        }
        new Binder(new MapConfigurationPropertySource(chosen))
                .bind(ConfigurationPropertyName.EMPTY, Bindable.ofInstance(source));
    }

    /** As in the driver, the options of the pool win: the last value of a key counts. The driver decodes keys and values. */
    private static String urlOfMysql(String url, Properties options) {
        StringBuilder whole = new StringBuilder(url.split("#", 2)[0]);
        options.forEach((key, value) -> append(whole, encoded(key), encoded(value)));
        return whole.toString();
    }

    private static String encoded(Object text) {
        return URLEncoder.encode(text.toString(), StandardCharsets.UTF_8);
    }

    /** As in the driver, an option of the URL wins. The driver decodes nothing. */
    private static String urlOfMariaDb(String bean, String url, Properties options) {
        StringBuilder whole = new StringBuilder(url);
        options.forEach((key, value) -> {
            if (value.toString().contains("&")) {
                throw RefusedSettingException.ofBean(
                        bean, "has an & in data-source-properties." + key, "Choose a value that fits into a URL");
            }
            if (!url.contains("?" + key + "=") && !url.contains("&" + key + "=")) {
                append(whole, key, value);
            }
        });
        return whole.toString();
    }

    private static void append(StringBuilder url, Object key, Object value) {
        url.append(url.indexOf("?") < 0 ? '?' : '&').append(key).append('=').append(value);
    }
}
