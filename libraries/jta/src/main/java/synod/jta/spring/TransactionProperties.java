package synod.jta.spring;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import synod.client.Auth;
import synod.jta.TransactionSettings;

/** The properties below {@code synod.transactions}. An unknown one stops the start. */
@ConfigurationProperties(prefix = "synod.transactions", ignoreUnknownFields = false)
record TransactionProperties(
        List<String> servers,
        @Nullable String realm,
        @Nullable String database,
        @Nullable List<String> exclude,
        @Nullable String instance,
        @Nullable List<String> auth,
        @Nullable Duration sessionTimeout,
        @Nullable Duration timeout,
        @Nullable Integer maxActive) {
    /** The transactions of Spring have no timeout by default. This is the longest that the manager takes. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(20);

    TransactionSettings settings(String chosenRealm) {
        TransactionSettings.Builder builder = TransactionSettings.builder(String.join(",", servers), chosenRealm)
                .timeout(Objects.requireNonNullElse(timeout, NO_TIMEOUT));
        Optional.ofNullable(instance).ifPresent(builder::instance);
        Optional.ofNullable(sessionTimeout).ifPresent(builder::sessionTimeout);
        Optional.ofNullable(maxActive).ifPresent(builder::maxActive);
        if (auth != null) {
            auth.forEach(text -> builder.auth(Auth.parse(text)));
        }
        return builder.build();
    }

    /** Returns the resource name of {@code spring.datasource}. */
    String mainDatabase() {
        return Objects.requireNonNullElse(database, "main");
    }

    boolean excludes(String bean) {
        return exclude != null && exclude.contains(bean);
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "synod.transactions at " + servers;
    }
}
