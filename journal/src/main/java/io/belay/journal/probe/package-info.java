/** Measures the fsync latency of a disk with the journal's write pattern. */
@Internal
package io.belay.journal.probe;

import io.belay.support.api.Internal;
