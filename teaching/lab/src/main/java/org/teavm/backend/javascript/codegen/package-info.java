/** A class that replaces one of TeaVM's compiler, because it comes first on the class path. */
@NullMarked
package org.teavm.backend.javascript.codegen;

import org.jspecify.annotations.NullMarked;
