/**
 * Scrubbing and repair. Begin reading at {@link Scrubber}, which finds damage, and {@link RepairPlanner}, which derives what was
 * lost. The files of two replicas differ and only their entries are equal, so a repair fetches entries and writes a new file.
 */
@Internal
package io.belay.journal.internal;

import io.belay.support.api.Internal;
