/**
 * Appending from a duty cycle that must never block, as the key-value store and the state machine runner do. Not part of the
 * public API.
 */
@Internal
package io.belay.client.log;

import io.belay.support.api.Internal;
