/** The cold tier as a source for the repair of a journal. */
@Internal
package io.belay.files.internal;

import io.belay.support.api.Internal;
