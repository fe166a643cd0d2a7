/** The retention settings of single markets. */
@Internal
package io.belay.files.internal.retention;

import io.belay.support.api.Internal;
