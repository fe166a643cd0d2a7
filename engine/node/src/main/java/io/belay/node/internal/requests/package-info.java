/** The requests that a node serves on its operator socket. */
@Internal
package io.belay.node.internal.requests;

import io.belay.support.api.Internal;
