/** File operations that survive a power failure. */
@Internal
package io.belay.support.file;

import io.belay.support.api.Internal;
