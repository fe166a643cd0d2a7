/** The list of the markets that commands have created, closed or deleted. */
@Internal
package io.belay.journal.internal.markets;

import io.belay.support.api.Internal;
