/** Utilities for all of Belay's modules that may change in any release. */
@Internal
package io.belay.support.internal;

import io.belay.support.api.Internal;
