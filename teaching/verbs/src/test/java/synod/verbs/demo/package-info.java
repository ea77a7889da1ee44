@NullMarked
package synod.verbs.demo;

import org.jspecify.annotations.NullMarked;
