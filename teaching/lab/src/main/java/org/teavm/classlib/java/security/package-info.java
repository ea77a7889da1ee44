/** Classes of {@code java.security} that TeaVM lacks. TeaVM finds them by this package and the prefix T. */
@NullMarked
package org.teavm.classlib.java.security;

import org.jspecify.annotations.NullMarked;
