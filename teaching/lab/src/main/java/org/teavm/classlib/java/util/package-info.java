/** Classes of {@code java.util} that TeaVM lacks. TeaVM finds them by this package and the prefix T. */
@NullMarked
package org.teavm.classlib.java.util;

import org.jspecify.annotations.NullMarked;
