/**
 * Rules for the source code. {@link synod.rules.Part} lists the allowed dependencies between packages. {@link
 * synod.rules.Ban} lists the classes and methods that deterministic code must not use.
 *
 * <p>The tests of this module read the source text of all modules, and the build runs them first. {@link
 * synod.rules.ArchitectureTest} reads class files: each module with product code runs it on its own classes.
 */
@NullMarked
package synod.rules;

import org.jspecify.annotations.NullMarked;
