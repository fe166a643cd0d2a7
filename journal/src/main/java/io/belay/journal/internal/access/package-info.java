/** Access to the internals of an open journal. */
@Internal
package io.belay.journal.internal.access;

import io.belay.support.api.Internal;
