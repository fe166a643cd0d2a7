/**
 * The subpackages contain the codecs that SBE generates, one for each schema. They are internal, except for the few types that
 * API signatures expose. Generated code cannot be annotated, so the manual's page "Java API" lists those.
 */
@Internal
package io.belay.sbe;

import io.belay.support.api.Internal;
