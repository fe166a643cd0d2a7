/** The market list in the cold tier. */
@Internal
package io.belay.files.internal.markets;

import io.belay.support.api.Internal;
