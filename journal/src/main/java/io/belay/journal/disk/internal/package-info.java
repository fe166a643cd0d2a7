/** The mark of a reused file. */
@Internal
package io.belay.journal.disk.internal;

import io.belay.support.api.Internal;
