/**
 * Tests web pages in Chromium without a window. The tests use the DevTools protocol over a WebSocket of the JDK, so they need
 * no library and no download. Without Chromium these tests are skipped, and the message says how to install it.
 *
 * <p>The tests wait for replies of the browser and never for a fixed time. Each browser has its own folder, which the test
 * deletes, and a debugging port on loopback that the system chooses.
 */
@NullMarked
package synod.it.browser;

import org.jspecify.annotations.NullMarked;
