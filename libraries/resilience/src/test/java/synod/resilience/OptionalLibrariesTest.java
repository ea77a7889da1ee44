package synod.resilience;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application without Curator and Micrometer can use all other classes. */
@Tag("full")
class OptionalLibrariesTest {
    private static final String ADAPTERS = "synod\\.resilience\\.(Curator|Micrometer).*";

    @Test
    void onlyTheAdaptersNeedThem() {
        noClasses()
                .that()
                .haveNameNotMatching(ADAPTERS)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.apache\\..*|io\\.micrometer\\..*|" + ADAPTERS)
                .check(new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("synod.resilience"));
    }
}
