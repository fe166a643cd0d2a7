/**
 * File locks by which processes on the same machine detect whether others are alive.
 */
@Internal
package io.belay.support.lock;

import io.belay.support.api.Internal;
