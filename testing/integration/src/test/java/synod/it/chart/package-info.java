/** Tests of the Helm chart. They render it, and run its commands with local processes in place of pods. */
@NullMarked
package synod.it.chart;

import org.jspecify.annotations.NullMarked;
