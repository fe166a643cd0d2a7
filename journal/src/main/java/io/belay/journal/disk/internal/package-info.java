/** The mark of a reused file, and the option for direct I/O. */
@Internal
package io.belay.journal.disk.internal;

import io.belay.support.api.Internal;
