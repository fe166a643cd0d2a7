/** Supplies the journal with files whose blocks are already initialized. */
@Internal
package io.belay.journal.chronicle.internal;

import io.belay.support.api.Internal;
