/** The auto-configuration for Spring Boot. The application provides the libraries of Spring. */
@NullMarked
package synod.jta.spring;

import org.jspecify.annotations.NullMarked;
