package synod.jta.spring;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import synod.client.Auth;
import synod.jta.TransactionSettings;

/** The properties below {@code synod.transactions}. A missing one has the default of {@link TransactionSettings}. */
@ConfigurationProperties("synod.transactions")
record TransactionProperties(
        String servers,
        @Nullable String realm,
        @Nullable String database,
        @Nullable String instance,
        @Nullable List<String> auth,
        @Nullable Duration sessionTimeout,
        @Nullable Duration timeout) {
    TransactionSettings settings(String chosenRealm) {
        TransactionSettings.Builder builder = TransactionSettings.builder(servers, chosenRealm);
        Optional.ofNullable(instance).ifPresent(builder::instance);
        Optional.ofNullable(sessionTimeout).ifPresent(builder::sessionTimeout);
        Optional.ofNullable(timeout).ifPresent(builder::timeout);
        if (auth != null) {
            auth.forEach(text -> builder.auth(Auth.parse(text)));
        }
        return builder.build();
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "synod.transactions at " + servers;
    }
}
