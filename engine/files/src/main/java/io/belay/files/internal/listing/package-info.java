/** Reading the cold tier while other machines change it. */
@Internal
package io.belay.files.internal.listing;

import io.belay.support.api.Internal;
