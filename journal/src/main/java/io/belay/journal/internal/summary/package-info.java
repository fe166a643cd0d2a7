/** Summaries of journal files without the deleted markets. */
@Internal
package io.belay.journal.internal.summary;

import io.belay.support.api.Internal;
