package synod.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rules for class files. Each module runs this test on its own classes, in the profile {@code lint}. */
public class ArchitectureTest {
    private static final JavaClasses MODULE =
            new ClassFileImporter().importPath(Path.of("target", "lint", "classes", "synod"));

    private static final DescribedPredicate<JavaClass> DETERMINISTIC =
            DescribedPredicate.describe("are deterministic", ArchitectureTest::isDeterministic);

    @Test
    void everyPackageIsInTheTableOfParts() {
        assertThat(MODULE)
                .isNotEmpty()
                .allSatisfy(type -> assertThat(Part.of(type.getPackageName()))
                        .as(type.getName())
                        .isPresent());
    }

    /** Finds forbidden dependencies that need no import. {@code SourceRulesTest} checks the imports. */
    @Test
    void partsUseOnlyWhatTheTableAllows() {
        List<String> violations = new ArrayList<>();
        for (JavaClass type : MODULE) {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                if (!Part.mayUse(type.getPackageName(), target.getPackageName())) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void packagesHaveNoCycle() {
        SlicesRuleDefinition.slices()
                .matching("synod.(**)")
                .should()
                .beFreeOfCycles()
                .check(MODULE);
    }

    @Test
    void deterministicCodeUsesNoLibrary() {
        classes()
                .that(DETERMINISTIC)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("synod..", "java..", "javax.transaction.xa", "org.jspecify.annotations")
                .allowEmptyShould(true)
                .check(MODULE);
    }

    @ParameterizedTest
    @EnumSource
    void deterministicCodeUsesNothingBanned(Ban ban) {
        List<String> violations = new ArrayList<>();
        for (JavaClass type : MODULE) {
            if (isDeterministic(type)) {
                violations.addAll(ban.violations(type));
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void deterministicCodeHasNoGetters() {
        methods()
                .that()
                .areDeclaredInClassesThat(DETERMINISTIC)
                .and(DescribedPredicate.<JavaMember>describe(
                        "are written by hand", method -> !method.getModifiers().contains(JavaModifier.SYNTHETIC)))
                .and(DescribedPredicate.<JavaMember>describe(
                        "have names that the XA standard does not fix",
                        method -> !method.getOwner().isAssignableTo("javax.transaction.xa.Xid")))
                .should()
                .haveNameNotMatching("get[A-Z].*")
                .allowEmptyShould(true)
                .check(MODULE);
    }

    @Test
    void onlyTheRuntimeCreatesThreads() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "synod.server",
                        "synod.server.config..",
                        "synod.server.gateway..",
                        "synod.server.http..",
                        "synod.feature.doctor..")
                .should()
                .callConstructor(Thread.class)
                .orShould()
                .callConstructor(Thread.class, Runnable.class)
                .orShould()
                .callConstructor(Thread.class, Runnable.class, String.class)
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.concurrent.Executors")
                .allowEmptyShould(true)
                .check(MODULE);
    }

    @Test
    void staticFieldsAreFinal() {
        fields().that().areStatic().should().beFinal().allowEmptyShould(true).check(MODULE);
    }

    private static boolean isDeterministic(JavaClass type) {
        return Part.of(type.getPackageName()).filter(Part::isDeterministic).isPresent();
    }
}
