/** Text for people and for scripts: sizes, times, tables and the JSON objects of znodes. */
@NullMarked
package synod.cli.output;

import org.jspecify.annotations.NullMarked;
