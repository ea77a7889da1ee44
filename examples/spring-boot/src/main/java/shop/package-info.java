/** An application of Spring Boot. One property makes its transactions use Synod. */
@NullMarked
package shop;

import org.jspecify.annotations.NullMarked;
