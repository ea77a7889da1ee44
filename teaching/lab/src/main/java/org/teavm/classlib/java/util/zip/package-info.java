/** Classes of {@code java.util.zip} that TeaVM lacks. TeaVM finds them by this package and the prefix T. */
@NullMarked
package org.teavm.classlib.java.util.zip;

import org.jspecify.annotations.NullMarked;
