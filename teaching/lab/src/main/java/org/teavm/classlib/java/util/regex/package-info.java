/**
 * Regular expressions on those of the browser. These classes come before those of TeaVM on the class path, which would add a tenth
 * to the script. The expressions of Synod have the same meaning in Java and in JavaScript.
 */
@NullMarked
package org.teavm.classlib.java.util.regex;

import org.jspecify.annotations.NullMarked;
