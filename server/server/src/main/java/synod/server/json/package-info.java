/** Converts between JSON and maps, lists and plain values. It uses Jackson's streaming API, because data binding would slow each start. */
@NullMarked
package synod.server.json;

import org.jspecify.annotations.NullMarked;
