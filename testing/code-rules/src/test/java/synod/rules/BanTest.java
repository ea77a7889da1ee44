package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that each ban finds its violation in {@link ForbiddenCalls}. */
@Tag("full")
class BanTest {
    private static final JavaClass FORBIDDEN = new ClassFileImporter().importClass(ForbiddenCalls.class);

    @ParameterizedTest
    @EnumSource
    void findsItsViolation(Ban ban) {
        assertThat(ban.violations(FORBIDDEN)).isNotEmpty();
    }
}
