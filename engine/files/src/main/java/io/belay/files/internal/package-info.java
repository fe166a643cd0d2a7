/** Connects the cold tier to the repair of a journal, and to the key-value store. */
@Internal
package io.belay.files.internal;

import io.belay.support.api.Internal;
