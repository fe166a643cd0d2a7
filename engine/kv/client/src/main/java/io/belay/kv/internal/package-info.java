/** What a rebuild shares with the client of a store. Not part of the API. */
@Internal
package io.belay.kv.internal;

import io.belay.support.api.Internal;
