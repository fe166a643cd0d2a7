/** The replacement of a cycle file with a repaired one. */
@Internal
package io.belay.journal.cycle.internal;

import io.belay.support.api.Internal;
