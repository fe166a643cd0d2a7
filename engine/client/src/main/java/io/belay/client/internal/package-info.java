/** The messages of a node's operator socket. */
@Internal
package io.belay.client.internal;

import io.belay.support.api.Internal;
